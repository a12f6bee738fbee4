/** An edit that a purge has not seen is kept by its author's device, which has no undo manager here. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Schema } from '../../src/index.ts'
import {
  Doc,
  defineSchema,
  type FieldSpecs,
  HybridClock,
  list,
  orMap,
  purge,
  purgeExpired,
  richText,
  struct,
} from '../../src/index.ts'
import { deferRepairs, purgeAll, repair } from '../../src/internal.ts'
import { testActor } from '../fuzz/actors.ts'
import { fields, holders, type Root, roof, schema } from './board.ts'
import { type Transfer, transfers } from './users.ts'

const AT_ONCE = { ageMsMax: 0 }

function devices<S extends FieldSpecs>(of: Schema<S>, fill: (root: Doc<S>['root']) => unknown, by: Transfer) {
  let [ms, epoch] = [1_700_000_000_000, 0]
  const options = (name: string) => ({
    schema: of,
    actor: { ...testActor(name, epoch++), clock: new HybridClock(() => ++ms) },
  })
  const create = (name: string) => new Doc({ ...options(name), incarnation: 'first' })
  const send = (from: Doc<S>, to: Doc<S>) =>
    to.apply((by === 'changes' && from.changesSince(to.version())) || from.snapshot())
  const sync = (...docs: Doc<S>[]) => {
    for (const from of [...docs, ...docs, ...docs]) for (const to of docs) if (to !== from) send(from, to)
    for (const doc of docs) expect(doc.snapshot()).toEqual(docs[0]?.snapshot())
    return docs[0]?.toJSON()
  }
  const [ann, ben, cem] = [create('ann'), create('ben'), create('cem')]
  ann.change(fill)
  sync(ann, ben, cem)
  const restart = (doc: Doc<S>, name: string) => Doc.load(doc.snapshot(), options(name))
  return { ann, ben, cem, send, sync, restart }
}

describe.each(transfers)('exchanging %s', (by) => {
  describe.each(['map', 'graph', 'tree'] as const)('a record of a %s that has expired', (name) => {
    const { add, get, remove } = holders[name]
    const edit = (root: Root) => [get(root)?.notes.append(' Badly.'), get(root)?.votes.increment()]
    const edited = { ...roof, notes: 'Leaks. Badly.', votes: 8 }
    function expired() {
      const all = devices(schema, add, by)
      all.ann.change(remove)
      purgeExpired(all.ann, AT_ONCE)
      all.ben.change(edit)
      return all
    }

    test('returns whole with a late edit, in a change that `apply` returns', () => {
      const { ann, ben, send } = expired()
      send(ben, ann)
      const { repair: change } = send(ann, ben)
      expect(get(ben.root)?.toJSON()).toEqual(edited)
      ann.apply(change as Uint8Array)
      expect(get(ann.root)?.toJSON()).toEqual(edited)
    })

    test('returns after its editor has restarted', () => {
      const { ann, ben, sync, restart } = expired()
      sync(ann, restart(ben, 'ben'))
      expect(get(ann.root)?.toJSON()).toEqual(edited)
    })

    test('returns although the purger has received the edit and purged again', () => {
      const { ann, ben, send, sync } = expired()
      send(ben, ann)
      expect(purgeExpired(ann, AT_ONCE)).toEqual([])
      sync(ann, ben)
      expect(get(ann.root)?.toJSON()).toEqual(edited)
    })

    test('keeps the late edit of a second device, which has only sent it', () => {
      const { ann, ben, cem, send, sync } = expired()
      cem.change((root) => [get(root)?.title.set('Attic'), get(root)?.votes.increment(2)])
      send(cem, ann)
      sync(ann, ben)
      sync(ann, ben, cem)
      expect(get(ann.root)?.toJSON()).toEqual({ ...edited, title: 'Attic', votes: 10 })
    })

    test('stays deleted if the edit came before the deletion', () => {
      const { ann, ben, send, sync } = devices(schema, add, by)
      ben.change(edit)
      send(ben, ann)
      ann.change(remove)
      purgeExpired(ann, AT_ONCE)
      sync(ann, ben)
      expect(get(ben.root)).toBeUndefined()
    })

    test('stays deleted after `purge`, and the editor learns what it had written', () => {
      const { ann, ben, send } = devices(schema, add, by)
      ann.change((root) => [remove(root), purge(root)])
      ben.change(edit)
      send(ann, deferRepairs(ben))
      const { change, voided } = repair(ben)
      expect([change, get(ben.root)]).toEqual([undefined, undefined])
      expect(voided).toMatchObject([{ dot: { actor: ben.actor.id }, value: { notes: ' Badly.', votes: 1 } }])
      expect(JSON.stringify(voided)).not.toMatch(/Roof|Leaks/)
    })
  })

  test.each(['map', 'graph', 'tree'] as const)('two devices that both restore a record of a %s count once', (name) => {
    const { add, get, remove } = holders[name]
    const { ann, ben, cem, send, sync } = devices(schema, add, by)
    ann.change(remove)
    purgeExpired(ann, AT_ONCE)
    ben.change((root) => get(root)?.notes.append(' Badly.'))
    cem.change((root) => get(root)?.title.set('Attic'))
    for (const each of [ben, cem]) send(ann, each)
    sync(ann, ben, cem)
    expect(get(ann.root)?.toJSON()).toEqual({ title: 'Attic', notes: 'Leaks. Badly.', votes: 7 })
  })

  test('an edge that is added late keeps its expired node', () => {
    const fill = ({ graph }: Root) => ['a', 'b'].map((id) => graph.create(roof, { id }))
    const [kept, purged] = [false, true].map((expires) => {
      const { ann, ben, sync } = devices(schema, fill, by)
      ann.change(({ graph }) => graph.delete('b'))
      if (expires) purgeExpired(ann, AT_ONCE)
      ben.change(({ graph }) => graph.connect('a', 'b'))
      return sync(ann, ben)
    })
    expect(purged).toEqual(kept)
  })

  test('values inside an expired value return with it', () => {
    const inner = struct({ tree: fields.tree, map: fields.map, pages: list(struct({ body: richText() })) })
    const nested = defineSchema({ boards: orMap(inner) })
    const [kept, purged] = [false, true].map((expires) => {
      const fill = ({ boards }: Doc<typeof nested.fields>['root']) => {
        const { tree, map, pages } = boards.open('b')
        for (const id of ['r', 's']) [tree.create(roof, { id }), map.set(id, roof)]
        const { body } = pages.create({})
        body.insert(0, 'bold words')
        body.mark(0, 4, 'bold', true)
      }
      const { ann, ben, send, sync } = devices(nested, fill, by)
      ann.change(({ boards }) => boards.delete('b'))
      if (expires) purgeExpired(ann, AT_ONCE)
      ben.change(({ boards }) => {
        const { tree, map, pages } = boards.open('b')
        for (const card of [tree.get('r'), map.get('r')]) [card?.votes.increment(), card?.notes.append('!')]
        pages.get(0)?.body.insert(10, '!')
      })
      send(ann, deferRepairs(ben))
      expect(repair(ben).voided).toEqual([])
      return sync(ann, ben)
    })
    expect(purged).toEqual(kept)
  })

  test('in a tree, late edits give the same result with and without the expiry', async () => {
    const parents = { a: undefined, b: 'a', c: 'b', d: 'b', e: undefined, f: 'e' }
    const id = fc.constantFrom(...Object.keys(parents))
    const late = fc.array(fc.tuple(fc.constantFrom('edit', 'add', 'move'), id, id), { minLength: 1, maxLength: 4 })
    const fill = ({ tree }: Root) =>
      Object.entries(parents).map(([id, parent]) => tree.create(roof, { id, ...(parent && { parent }) }))
    const isSame = fc.property(id, late, (deleted, edits) => {
      const [kept, purged] = [false, true].map((expires) => {
        const { ann, ben, sync } = devices(schema, fill, by)
        ann.change(({ tree }) => tree.delete(deleted))
        if (expires) purgeExpired(ann, AT_ONCE)
        for (const [i, [does, at, parent]] of edits.entries()) {
          ben.change(({ tree }) => {
            if (does === 'edit') tree.get(at)?.votes.increment()
            else if (does === 'add') tree.create(roof, { id: `new${i}`, parent: at })
            else if (!tree.pathTo(parent).includes(tree.get(at) as never)) tree.move(at, { parent })
          })
        }
        return sync(ann, ben)
      })
      expect(purged).toEqual(kept)
    })
    await fc.assert(isSame, { seed: historySeed, numRuns: historyRuns })
  })
})

test('after `purgeAll`, a snapshot has no deleted record, link or image', () => {
  const { ann } = devices(schema, () => {}, 'changes')
  const card = { ...roof, title: 'secret' }
  ann.change(({ list, map, tree, graph, data, body }) => {
    list.create(card)
    map.set('r', card)
    for (const nodes of [tree, graph]) nodes.create(card, { id: 'r' })
    data.set(['r'], { a: ['secret'] })
    body.insert(0, 'deleted unlinked linked')
    body.mark(0, 7, 'link', { href: 'secret-1' })
    body.mark(8, 16, 'link', { href: 'secret-2' })
    body.mark(17, 23, 'link', { href: 'public' })
    body.embed(3, { type: 'image', attrs: { src: 'secret' } })
  })
  ann.change(({ body }) => body.mark(9, 12, 'link', null))
  ann.change(({ list, map, tree, graph, data, body }) => {
    for (const each of [map, tree, graph]) each.delete('r')
    list.clear()
    data.delete(['r'])
    body.mark(12, 17, 'link', null)
    body.delete(0, 9)
  })
  const shown = ann.toJSON()
  purgeAll(ann)
  expect(ann.toJSON()).toEqual(shown)
  expect(
    Buffer.from(ann.snapshot())
      .toString()
      .match(/secret.?.?|public/g),
  ).toEqual(['public'])
})

test.each([0, 1, 2])(
  '`purgeAll` drops the attributes of the deleted container number %i, and of no other',
  (deleted) => {
    const { ann } = devices(schema, () => {}, 'changes')
    const callout = (i: number) => ({
      type: 'callout',
      attrs: { title: `title-${i}` },
      content: [
        { type: 'blockquote', content: [{ type: 'paragraph', content: [{ type: 'text', text: `${i}`.repeat(9) }] }] },
      ],
    })
    const kept = [0, 1, 2].filter((i) => i !== deleted)
    ann.change(({ body }) => body.set({ type: 'doc', content: [0, 1, 2].map(callout) }))
    ann.change(({ body }) => body.set({ type: 'doc', content: kept.map(callout) }))
    const shown = ann.toJSON()
    purgeAll(ann)
    expect(ann.toJSON()).toEqual(shown)
    expect(
      Buffer.from(ann.snapshot())
        .toString()
        .match(/title-./g)
        ?.sort(),
    ).toEqual(kept.map((i) => `title-${i}`))
  },
)
