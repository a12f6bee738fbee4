/**
 * The example change in docs/protocol/format.md is a change that a server accepts. `JOINERY_UPDATE_DOCS=1` updates it.
 */
import { expect, test } from 'vitest'
import { section } from '../../../packages/core/test/source-tables.ts'
import { startServer } from '../../../packages/server/test/live/harness.ts'
import { deviceOf, hex } from './story.ts'

const parts: readonly (readonly [bytes: string, meaning: string])[] = [
  ['33', 'a change of format 3'],
  ['00', '`flags`: none'],
  [
    '066c6966652d31',
    '`incarnation`: "life-1". The first writer of a document chooses it at random; others take it from `subscribed`',
  ],
  ['011670686f6e657e41414141414141414141414141414141', '`actors`: one, the author, "phone~AAAAAAAAAAAAAAAA"'],
  ['01', '`first`: the dots of an actor begin with 1'],
  ['04', '`length`: a dot for each UTF-16 unit; at least 1, also if a change only deletes'],
  ['00000000', '`previous`: no earlier change of this author'],
  ['808081b184e99103', '`time`: 1767225600000000'],
  ['00', '`deps`: no changes of others'],
  ['01', 'the root Struct: one field'],
  ['0576616c7565', '"value": the only root field of documents with a type other than `doc`'],
  ['0d', 'its tag, 13: Text'],
  ['0f', 'size of its body'],
  ['05', 'sequence: 4 visible ids, + 1'],
  ['044d696c6b', 'their content: "Milk"'],
  ['010001', 'runs: one group, of actor 0, with one run'],
  ['00', 'gap: its first id is dot 1'],
  ['03', 'ids: 4, - 1'],
  ['01', 'parent: the root, right side'],
  ['00', 'stretches: all are visible'],
  ['00', 'deleted ids: none'],
  ['00', 'no waiting ids'],
]

test('the documented bytes are those of the first change', async () => {
  const server = await startServer()
  const phone = deviceOf(server, 'phone')
  const batches: Uint8Array[] = []
  phone.onFrame = (_, kind, frame) => {
    if (kind === 'changes') batches.push(frame.payload as Uint8Array)
  }
  phone.connect()
  await phone.synced()
  phone.insert(0, 'Milk')
  await phone.saved()
  const change = parts.map(([bytes]) => bytes).join('')
  // The payload is a bundle with one change.
  expect(hex(batches[0] as Uint8Array).slice(6)).toBe(change)
  const rows = parts.map(([bytes, meaning]) => `| \`${bytes}\` | ${meaning} |`)
  const lines = ['| Bytes | Meaning |', '|---|---|', ...rows]
  const { found, expected } = section(
    'protocol/format.md',
    'examples/protocol/test/first-change.sockets.test.ts',
    lines,
  )
  expect(found).toBe(expected)
})
