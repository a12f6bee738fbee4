// Release test: needs SeaweedFS, which the system does not package.
import { startS3 } from '@joinery/test-servers'
import { afterAll, describe, expect, test } from 'vitest'
import { openFileStore, parseFilesUrl } from '../src/files.ts'
import { testFileStore } from '../src/testing.ts'

const server = await startS3()
afterAll(() => server.remove())

const open = async (place: string) => openFileStore(parseFilesUrl(server.url.replace('/test', `/${place}`)), server.env)

testFileStore({ name: 's3', runner: { describe, test }, open, isShared: true })

test('a wrong key is refused with the reason', async () => {
  const files = await openFileStore(parseFilesUrl(server.url), { ...server.env, AWS_SECRET_ACCESS_KEY: 'wrong' })
  await expect(files.write('a', Buffer.from('one'))).rejects.toMatchObject({
    code: 'STORE_IO',
    message: expect.stringContaining('SignatureDoesNotMatch'),
  })
})

test('a bucket that does not exist is not an empty one', async () => {
  const files = await openFileStore(parseFilesUrl(server.url.replace('//files/', '//flies/')), server.env)
  await expect(files.read('a')).rejects.toThrow('NoSuchBucket')
  await expect(files.list('')[Symbol.asyncIterator]().next()).rejects.toThrow('NoSuchBucket')
})
