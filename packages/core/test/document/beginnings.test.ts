import { expect, test } from 'vitest'
import { BEGINNINGS_MAX } from '../../src/document/change-layout.ts'
import { Doc, defineSchema, lww, openChange, ShortBundleReader, ShortBundleWriter } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'

const schema = defineSchema({ title: lww<string>() })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
const edit = (doc: ReturnType<typeof open>) => doc.change(({ title }) => title.set('x'))!

test('the actors of a hundred authors who write in turn are decoded once', () => {
  const docs = Array.from({ length: 100 }, (_, i) => open(`author-${i}`))
  const round = () => docs.map((doc) => openChange(edit(doc)).actors)
  // The cache may fill up once, with what other tests have left in it.
  round()
  const [before, after] = [round(), round()]
  for (const [i, actors] of after.entries()) expect(actors).toBe(before[i])
})

test.each(['a', 'ab', 'abc', 'abcd'])('damage in any byte of a cached beginning of %s is refused', (name) => {
  const [author, reader] = [open(name), open('reader')]
  reader.apply(edit(author))
  const before = reader.snapshot()
  const change = edit(author)
  for (let at = 0; at < openChange(change).beginning; at += 1) {
    expect(refusal(() => reader.apply(change.slice(0, at)))).toBeDefined()
    expect(refusal(() => reader.apply(change.slice().fill(255, at, at + 1)))).toBeDefined()
  }
  expect(reader.snapshot()).toEqual(before)
  expect(reader.apply(change).changed).toBe(true)
})

test('a beginning with eight zeros is not taken for one that has the bytes of minus zero there', () => {
  const doc = new Doc({ schema, incarnation: '\0'.repeat(16), actor: testActor('author') })
  const change = edit(doc)
  const from = change.indexOf(16) + 1
  for (let at = from; at < from + 16; at += 1) {
    expect(openChange(change).header.incarnation).toBe(doc.incarnation)
    expect(refusal(() => openChange(change.slice().fill(128, at, at + 1)))?.code).toBe('CORE_DECODE_INVALID')
  }
})

test('a channel stays short after the cache was emptied', () => {
  const [author, writer] = [open('author'), new ShortBundleWriter()]
  const first = edit(author)
  const { actors } = openChange(first)
  writer.write([first])
  for (let i = 0; i <= BEGINNINGS_MAX; i += 1) edit(open(`other-${i}`))
  const second = edit(author)
  expect(openChange(second).actors).not.toBe(actors)
  expect(writer.write([second]).needs).toBe(0)
})

test('a short bundle that would begin before the channel is refused', () => {
  const { bytes } = new ShortBundleWriter().write([edit(open('author'))])
  expect(refusal(() => new ShortBundleReader().read(bytes, 0))?.code).toBe('CORE_DECODE_INVALID')
})
