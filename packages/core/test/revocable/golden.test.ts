/** The vectors of docs/protocol/format-3.md. A difference is a new format. `JOINERY_UPDATE_GOLDEN=1` writes them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Doc, type JsonValue, type OrMap, purge, purgeExpired } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { hex } from '../fuzz/harness.ts'
import { holders, type Root, roof, schema } from './board.ts'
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
    holders.tree.add(root)
  })
  function deleteEach(user: typeof ann, character: string) {
    user.receive(cem)
    return user.edit(({ notes }) => {
      while (`${notes}`.includes(character)) notes.delete(`${notes}`.indexOf(character), 1)
    })
  }
  const correct = ({ body }: Root) => [body.delete(0, 3), body.insert(0, 'the')]
  const steps: Record<string, () => Uint8Array | undefined> = {
    'the first content, as a bundle': () => cem.doc.changesSince(reader.version()),
    'Ann deletes bc and e': () => ann.edit(({ notes }) => [notes.delete(1, 2), notes.delete(2, 1)]),
    'Ben deletes cd concurrently': () => ben.edit(({ notes }) => notes.delete(2, 2)),
    'Ann undoes her deletion': () => ann.undo(),
    'Ben moves a record': () => ben.edit(({ list }) => list.move(0, 1)),
    'Ann deletes it concurrently, and a key': () => ann.edit(({ list, map }) => [list.delete(0), map.delete('r')]),
    'Ann undoes both': () => ann.undo(),
    'Ann redoes both': () => ann.redo(),
    'Ann deletes a node': () => ann.edit(holders.tree.remove),
    'The records expire': () => purgeExpired(ann.doc, { ageMsMax: 0 })[0],
    'Ben edits the purged records': () =>
      ben.edit(({ map, tree }) => [map, tree].map((each) => each.get('r')?.votes.increment())),
    'Ben overwrites a register': () => ben.edit(({ status }) => status.set('new')),
    'Ben undoes that': () => ben.undo(),
    'Ann replaces the word': () => ann.edit(({ notes }) => notes.set('300')),
    'Ben replaces it concurrently': () => ben.edit(({ notes }) => notes.set('150')),
    'Ann deletes her word, which pins the separator': () => {
      ann.receive(ben)
      return ann.edit(({ notes }) => notes.delete(0, 3))
    },
    'Ann deletes the separator': () => ann.edit(({ notes }) => notes.delete(0, 1)),
    'Cem writes more': () => cem.edit(({ notes }) => notes.append('-+ '.repeat(8))),
    'Ann deletes each minus': () => deleteEach(ann, '-'),
    'Ben deletes each plus, so that the rows are packed': () => deleteEach(ben, '+'),
    'Cem replaces a word': () => cem.edit(({ notes }) => notes.set(`${notes}`.replace('abcdef-+', 'new'))),
    'Ben deletes the space behind it, which leaves a single separator': () => {
      ben.receive(cem)
      return ben.edit(({ notes }) => notes.delete(`${notes}`.indexOf('new '), 4))
    },
    'Ann writes a word, a string and an array': () => {
      ann.receive(ben)
      return ann.edit(({ body, data }) => {
        body.insert(0, 'teh')
        data.set(['s'], 'ab')
        ;(ann.doc.find(['data']) as OrMap).setLww('l', [{ x: 1, y: 2 }, 3])
      })
    },
    'Ben converts the values and corrects the word': () => {
      ben.receive(ann)
      return ben.edit((root) => [correct(root), root.data.text(['s']).delete(0, 1), root.data.delete(['l', 0, 'x'])])
    },
    'Ann does so concurrently, which covers one word': () =>
      ann.edit((root) => [correct(root), root.data.text(['s']).append('c'), root.data.push(['l'], 4)]),
    'Ann types on, which dismisses the other word': () => {
      ann.receive(ben)
      return ann.edit(({ body }) => body.insert(3, 'n'))
    },
    'Ben deletes everything permanently': () =>
      ben.edit((root) => [root.list.clear(), holders.map.remove(root), holders.tree.remove(root), purge(root)]),
  }
  const reader = new Doc({ actor: testActor('reader'), incarnation: 'first' })
  return Object.entries(steps).map(([name, step]) => {
    const change = step() as Uint8Array
    reader.apply(change)
    return { name, change: hex(change), snapshot: hex(reader.snapshot()), value: reader.toJSON() }
  })
}

const fileOf = (name: string) => new URL(`../golden/${name}.golden.json`, import.meta.url)
const vectorsOf = (name: string) => JSON.parse(readFileSync(fileOf(name), 'utf8')) as Vector[]

test('this build writes the vectors', () => {
  if (process.env.JOINERY_UPDATE_GOLDEN === '1')
    writeFileSync(fileOf('format-3'), `${JSON.stringify(build(), undefined, 2)}\n`)
  expect(build()).toEqual(vectorsOf('format-3'))
})

// The files of format 2 are those of release 0.4. The older two lack erasures and single separators, or creation times.
test.each(['format-3', 'format-2', 'format-2-unerased', 'format-2-untimed'])(
  'this build reads the vectors of %s',
  (file) => {
    const replayed = new Doc({ actor: testActor('reader'), incarnation: 'first' })
    for (const { name, change, snapshot, value } of vectorsOf(file)) {
      replayed.apply(Buffer.from(change, 'hex'))
      for (const doc of [replayed, Doc.load(Buffer.from(snapshot, 'hex'), { actor: testActor('reader') })])
        expect([doc.toJSON(), hex(doc.snapshot())], name).toEqual([value, snapshot])
    }
  },
)
