/**
 * Tests the example client against a real server, together with clients of Joinery: the protocol documentation is
 * sufficient to lose no edits.
 */
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { connectClient, startServer, type TestServer } from '../../../packages/server/test/live/harness.ts'
import { TextClient } from '../client.mjs'

const schema = defineSchema({ value: text() })

function open({ server }: TestServer, node: string, document = 'note'): TextClient {
  const client = new TextClient({ url: server.url.replace('http', 'ws'), tenant: 'acme', node, document })
  client.connect()
  return client
}

test('creates a document that other clients can read', async () => {
  const server = await startServer()
  const anna = open(server, 'anna')
  await anna.synced()
  anna.insert(0, 'Hello world')
  anna.insert(5, ', größe 😀')
  anna.delete(0, 1)
  anna.insert(0, 'h')
  await anna.saved()
  const ours = connectClient(server.wsUrl, 'ours')
  const doc = await ours.follow('note', schema, { type: 'text' }).opened()
  expect(doc.root.value.toString()).toBe('hello, größe 😀 world')
  doc.change(({ value }) => value.insert(value.length, '!'))
  await anna.until(() => anna.text.endsWith('!'))
  expect(anna.text).toBe(doc.root.value.toString())
})

test('loses no edits when its connection breaks repeatedly while others write', { timeout: 120_000 }, async () => {
  const server = await startServer()
  const writers = [open(server, 'anna'), open(server, 'ben')]
  const ours = connectClient(server.wsUrl, 'ours')
  await Promise.all(writers.map((writer) => writer.synced()))
  writers[0]?.insert(0, '|')
  await writers[0]?.saved()
  const doc = await ours.follow('note', schema, { type: 'text' }).opened()
  const words: string[] = []
  let seed = 7
  const below = (n: number): number => {
    seed = (seed * 48_271) % 2_147_483_647
    return seed % n
  }
  for (let round = 0; round < 60; round += 1) {
    for (const [i, writer] of writers.entries()) {
      if (writer.text === '') continue
      const word = `<${i}.${round}>`
      words.push(word)
      // Inserted between words, so that no word is split.
      writer.insert(writer.text.indexOf(below(2) === 0 ? '|' : '<'), word)
      if (below(4) === 0) {
        writer.cut()
        writer.connect()
      }
    }
    const word = `<o.${round}>`
    words.push(word)
    doc.change(({ value }) => value.insert(value.toString().indexOf('|'), word))
    if (below(3) === 0) await new Promise((resolve) => setImmediate(resolve))
  }
  await Promise.all(writers.map((writer) => writer.saved()))
  const all = words.toSorted()
  const wordsOf = (written: string): string[] => (written.match(/<[^>]*>/g) ?? []).toSorted()
  for (const writer of writers) await writer.until(() => wordsOf(writer.text).length === all.length)
  await expect.poll(() => doc.root.value.toString()).toBe(writers[0]?.text)
  expect(writers[1]?.text).toBe(writers[0]?.text)
  expect(wordsOf(writers[0]?.text ?? '')).toEqual(all)
})

test('continues after a rejected change', async () => {
  const server = await startServer({
    policy: (request) => request.action !== 'write' || !lockedFor.has(request.principal.node) || 'locked',
  })
  const lockedFor = new Set(['anna'])
  const ben = open(server, 'ben')
  await ben.synced()
  ben.insert(0, 'kept')
  await ben.saved()
  const anna = open(server, 'anna')
  await anna.synced()
  anna.insert(4, ' refused')
  anna.insert(0, 'wanted ')
  await anna.until(() => anna.refusal !== undefined)
  expect(anna.refusal).toBe('permission_denied')
  lockedFor.clear()
  expect(anna.setAside()).toBe('wanted kept refused')
  await anna.synced()
  expect(anna.text).toBe('kept')
  anna.insert(0, 'wanted ')
  await anna.saved()
  await ben.until(() => ben.text === 'wanted kept')
})
