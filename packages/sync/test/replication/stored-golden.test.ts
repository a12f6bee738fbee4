/** What nodes have stored, as bytes: those of before histories were chained, too. Each opens as it is, and goes on. */
import { readFileSync } from 'node:fs'
import { MessageCodec } from '@joinery/sync/replication'
import { expect, test } from 'vitest'
import { incarnation, Nodes } from './nodes.ts'

interface Stored {
  readonly parts: readonly string[]
  readonly summary: string
  readonly digest: string
  readonly json: unknown
}

const golden = JSON.parse(readFileSync(new URL('golden/stored.json', import.meta.url), 'utf8')) as Record<
  string,
  Stored
>

test.each(Object.entries(golden))('%s opens as before, and can be edited', (_, { parts, summary, digest, json }) => {
  const nodes = new Nodes(['a'])
  const bytes = parts.map((part) => Uint8Array.from(Buffer.from(part, 'hex')))
  nodes.handle('a', { type: 'start', lives: [{ ...incarnation, ended: false, summary }] })
  expect(nodes.engines.get('a')?.status().digest).toBe(digest)
  const ticket = nodes.edit('a', 'three')
  nodes.handle('a', { type: 'loaded', life: incarnation, parts: bytes, summary })
  nodes.run(1_000)
  expect(nodes.outcome(ticket)).toBe('admitted')
  expect(nodes.engines.get('a')?.document(incarnation)?.toJSON()).toEqual({
    ...(json as object),
    tags: ['three', 'two'],
  })
  expect(nodes.stores.get('a')?.map(({ kind, parts }) => [kind, parts.length])).toEqual([['append', 1]])
})

test('whoever lacks a document is sent a snapshot with its chains', () => {
  const nodes = new Nodes(['a'], { limits: { foldBytesMin: 1 } })
  nodes.edit('a', 'one')
  nodes.run(1_000)
  nodes.restart('a', nodes.stored('a'))
  const incarnations = [{ ...incarnation, ended: false, entries: [], after: '', through: '' }]
  const codec = new MessageCodec()
  const bytes = codec.encode({
    kind: 'frontiers',
    complete: false,
    answer: true,
    unknown: [],
    lives: incarnations,
  })
  nodes.handle('a', { type: 'message', from: 'm', bytes })
  expect(codec.decode(nodes.lastSent(1))).toMatchObject({ kind: 'changes', lives: [{ parts: [{ 0: 0x1c }] }] })
})
