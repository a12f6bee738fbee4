/** The vectors of stand-ins in docs/protocol/format-3.md. `JOINERY_UPDATE_GOLDEN=1` writes them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Doc, type JsonValue, type OrMap } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { holders, type Root, roof, schema } from '../revocable/board.ts'
import { team } from '../revocable/users.ts'
import { withoutOthers } from './losing.ts'

interface Vector {
  /** A snapshot or change. */
  readonly part: string
  /** The document after this part and all before it. */
  readonly snapshot: string
  readonly value: JsonValue
}

/** The first content, Ben's edit with what he sends before it, and Ann's change. Then the same for converted values. */
function parts(): Uint8Array[] {
  const { ann, ben, cem, sync } = team(schema, (root) => [
    root.notes.append('ab'),
    root.status.set('old'),
    holders.list.add(root),
  ])
  const [start, version] = [ben.doc.snapshot(), ben.doc.version()]
  ann.edit(({ notes, status, list, tree }) => {
    notes.insert(1, 'XYZ')
    status.set('hers')
    list.create(roof)
    list.move(0, 1)
    tree.create(roof)
  })
  ben.receive(ann)
  ben.edit(({ notes, status, list, tree }) => {
    notes.insert(2, '1')
    notes.delete(3, 1)
    status.set('his')
    list.get(0)?.notes.append('!')
    tree.create({ title: 'Door' })
  })
  const { sent, lost } = withoutOthers(ben.doc, version)
  sync()
  const plain = cem.edit(({ data }) => {
    data.set(['saved'], 0)
    const map = cem.doc.find(['data']) as OrMap
    map.setLww('saved', { n: 1, s: 'ab', list: [1, [2]] })
  })
  ann.receive(cem)
  const saved = cem.doc.version()
  ann.edit(({ data }) => data.set(['lost'], 'cd'))
  const append = ({ data }: Root, typed: string) => [
    data.text(['saved', 's']).append(typed),
    data.push(['saved', 'list', 1], typed),
    data.text(['lost']).append(typed),
  ]
  ann.edit((root) => append(root, 'X'))
  cem.receive(ann)
  cem.edit((root) => append(root, '1'))
  const converted = withoutOthers(cem.doc, saved)
  return [start, ...sent, ...lost, plain as Uint8Array, ...converted.sent, ...converted.lost]
}

function vectorsOf(all: readonly Uint8Array[]): Vector[] {
  return all.map((part, i) => {
    const doc = Doc.load(all.slice(0, i + 1), { schema, actor: testActor('reader') })
    return { part: part.toHex(), snapshot: doc.snapshot().toHex(), value: doc.toJSON() as JsonValue }
  })
}

const file = new URL('../golden/stand-ins.golden.json', import.meta.url)
if (process.env.JOINERY_UPDATE_GOLDEN === '1') writeFileSync(file, `${JSON.stringify(vectorsOf(parts()), null, 2)}\n`)
const stored: Vector[] = JSON.parse(readFileSync(file, 'utf8'))

test('stand-ins are written as before', () => {
  expect(parts().map((part) => part.toHex())).toEqual(stored.map(({ part }) => part))
})

test('stored stand-ins and snapshots are read as before', () => {
  expect(vectorsOf(stored.map(({ part }) => Uint8Array.fromHex(part)))).toEqual(stored)
  for (const { snapshot, value } of stored)
    expect(Doc.load(Uint8Array.fromHex(snapshot), { schema, actor: testActor('reader') }).toJSON()).toEqual(value)
})
