/** The vectors of docs/protocol/format-2.md. A difference is a new format. `JOINERY_UPDATE_GOLDEN=1` writes them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { purge } from '../../src/format-2.ts'
import { Doc, type JsonValue } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { hex } from '../fuzz/harness.ts'
import { holders, roof, schema } from './board.ts'
import { team } from './users.ts'

interface Vector {
  readonly name: string
  readonly change: string
  /** The document after this change and all before it. */
  readonly snapshot: string
  readonly value: JsonValue
}

function build(): Vector[] {
  const { ann, ben, cem } = team(schema, (root) => {
    root.notes.append('abcdef')
    root.list.push(roof, { title: 'Door' })
    root.status.set('old')
    holders.map.add(root)
  })
  const steps: Record<string, () => Uint8Array | undefined> = {
    'the first content, as a bundle': () => cem.doc.changesSince(reader.version()),
    'Ann deletes bc and e': () => ann.edit(({ notes }) => [notes.delete(1, 2), notes.delete(2, 1)]),
    'Ben deletes cd concurrently': () => ben.edit(({ notes }) => notes.delete(2, 2)),
    'Ann undoes her deletion': () => ann.undo(),
    'Ben moves a record': () => ben.edit(({ list }) => list.move(0, 1)),
    'Ann deletes it concurrently, and a key': () => ann.edit(({ list, map }) => [list.delete(0), map.delete('r')]),
    'Ann undoes both': () => ann.undo(),
    'Ann redoes both': () => ann.redo(),
    'Ann purges': () => ann.edit((root) => purge(root)),
    'Ben overwrites a register': () => ben.edit(({ status }) => status.set('new')),
    'Ben undoes that': () => ben.undo(),
  }
  const reader = new Doc({ actor: testActor('reader'), incarnation: 'first' })
  return Object.entries(steps).map(([name, step]) => {
    const change = step() as Uint8Array
    reader.apply(change)
    return { name, change: hex(change), snapshot: hex(reader.snapshot()), value: reader.toJSON() }
  })
}

test('this build writes and reads the vectors', () => {
  const file = new URL('../golden/format-2.golden.json', import.meta.url)
  if (process.env.JOINERY_UPDATE_GOLDEN === '1') writeFileSync(file, `${JSON.stringify(build(), undefined, 2)}\n`)
  const vectors = JSON.parse(readFileSync(file, 'utf8')) as Vector[]
  expect(build()).toEqual(vectors)
  for (const { name, snapshot, value } of vectors) {
    const doc = Doc.load(Buffer.from(snapshot, 'hex'), { actor: testActor('reader') })
    expect([doc.toJSON(), hex(doc.snapshot())], name).toEqual([value, snapshot])
  }
})
