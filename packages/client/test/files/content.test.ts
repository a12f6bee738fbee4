/** What `add` takes as content, and the types that `read` returns. */
import { expect, test } from 'vitest'
import { blobOf, harmlessType } from '../../src/files/content.ts'

const typeOf = (type: string): string => harmlessType({ hash: '', size: 0, name: '', type })

test.each([
  'audio/webm;codecs=opus',
  'audio/ogg; codecs=opus',
  'video/webm;codecs=vp8,opus',
  'video/mp4;codecs="avc1.42E01E, mp4a.40.2"',
  'video/quicktime',
  'text/plain;charset=utf-8',
  'image/heic',
  'image/heif',
  'image/tiff',
])('%s is kept', (type) => {
  expect(typeOf(type)).toBe(type)
})

test.each([
  'text/html;charset=utf-8',
  'image/svg+xml',
  'video/any+xml',
  'audio/any+XML;codecs=opus',
  'text/plain,text/html',
  'text/html;x=image/png',
  '',
])('"%s" could run as a page', (type) => {
  expect(typeOf(type)).toBe('application/octet-stream')
})

test.each([
  'text/plain;charset=utf-8,text/html',
  'text/plain;charset="a;b",text/html',
  'text/plain;charset=é',
  'text/plain\n',
  'Text/Plain;name=a',
])('%j keeps only its plain type', (type) => {
  expect(typeOf(type)).toBe('text/plain')
})

test('content is a blob, a buffer or a view of one', async () => {
  const { buffer } = new TextEncoder().encode('abc')
  expect(await blobOf(buffer).text()).toBe('abc')
  expect(await blobOf(new DataView(buffer, 1)).text()).toBe('bc')
  for (const other of ['abc', undefined, null, {}]) {
    expect(() => blobOf(other as never)).toThrow(expect.objectContaining({ code: 'CLIENT_ARGUMENT' }))
  }
})
