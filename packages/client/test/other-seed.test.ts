/** Edits that were made on one seed, put on a document that began with another: for every type, and random seeds. */
import {
  Doc,
  defineSchema,
  defineSeed,
  type FieldSpecs,
  type Fields,
  graph,
  type LwwRegister,
  list,
  lww,
  richText,
  type Seed,
  struct,
  text,
  tree,
} from '@joinery/core'
import { describe, expect, test } from 'vitest'
import { kinds, randomEdits, schemaOf } from '../../core/test/document/seeded-kinds.ts'
import { testActor } from '../../core/test/fuzz/actors.ts'
import type { LocalCopy } from '../src/local/local-copy.ts'
import { localChange } from '../src/local/pending-changes.ts'
import { withoutSeed } from '../src/recovery/other-seed.ts'
import { settleTools } from '../src/recovery/settle-tools.ts'

const RUNS = 25
const [SEED, BEN, ANN, RELEASE] = [0, 1, 2, 3]

const authorOf = (token: string): number => Math.floor((token.charCodeAt(0) - 0x4e00) / 1000)

/** Ids of nodes are tokens too, which the edges of a graph repeat. */
function tokensOf(doc: Doc, ...authors: number[]): string[] {
  const text = JSON.stringify(doc.toJSON()).replace(/"[^"]*\/[^"]*":/g, '')
  return (text.match(/[\u4e00-\u9fff]/g) ?? []).filter((token) => authors.includes(authorOf(token))).sort()
}

interface Device<S extends FieldSpecs> {
  readonly seed: Seed
  readonly doc: Doc<S>
  readonly changes: readonly Uint8Array[]
}

function begin<S extends FieldSpecs>(seed: Seed<S>, author: number, edit: (root: Fields<S>) => void): Device<S> {
  const changes = [seed.change('here')]
  const doc = Doc.load<S>(changes, { schema: seed.schema, actor: testActor(`person${author}`) })
  const bytes = doc.change(edit, { timeMicros: 1000 * author })
  return { seed: seed as Seed, doc, changes: bytes ? [...changes, bytes] : changes }
}

/** The server's document with the changes that the device sends. Its seed is not among them. */
function merged<S extends FieldSpecs>({ seed, doc, changes }: Device<S>, server: Doc<S>): Doc<S> {
  const load = (parts: readonly Uint8Array[], actor = testActor('reader')) =>
    Doc.load(parts, { schema: seed.schema, actor })
  const state = { doc, pending: changes.map((bytes, i) => localChange(bytes, i, 'made')), actor: doc.actor }
  const copy = { seed, state, load, drawActor: () => testActor('later') } as unknown as LocalCopy<S>
  const { pending } = withoutSeed(copy, [server.snapshot()], 'here', settleTools)
  const result = load([server.snapshot(), ...pending.map(({ bytes }) => bytes)])
  expect([result.missing(), result.known(seed.actor)]).toEqual([[], 0])
  return result as unknown as Doc<S>
}

describe.each(kinds)('$name', (kind) => {
  const schema = schemaOf(kind)
  const runs = process.env.JOINERY_SOAK ? [...Array(RUNS).keys()] : [kinds.indexOf(kind) % RUNS]

  /** Without the ids that seeds generate. Values that a key hides behind another are not paired, so their order is open. */
  const shown = (doc: Doc): string =>
    JSON.stringify(
      kind.name.includes('mixedMap') ? tokensOf(doc, SEED, ANN) : [kind.read((doc.root as { value: unknown }).value)],
    )?.replace(/\w+\.\w{10,12}/g, '')

  /** Later releases use other dots for the same content, and may add some. */
  const seedOf = (run: number, release: number, additions = 0): Seed =>
    defineSeed(schema, (root) => {
      for (let i = 0; i <= release; i += 1) (root.release as LwwRegister).set(i)
      randomEdits(kind, run, SEED, 8)(root)
      randomEdits(kind, run, RELEASE, additions)(root)
    })

  const edited = (seed: Seed, run: number, author: number, count: number): Device<FieldSpecs> =>
    begin(seed, author, randomEdits(kind, run, author, count))

  test('edits have the same result on a seed with the same content', () => {
    for (const run of runs) {
      const ann = edited(seedOf(run, 1), run, ANN, 1 + (run % 5))
      expect(shown(merged(ann, edited(seedOf(run, 2), run, BEN, 0).doc)), `run ${run}`).toEqual(shown(ann.doc))
    }
  })

  test('nothing is there twice, and no edit is lost that the same seed would have kept', () => {
    for (const run of runs) {
      const ann = edited(seedOf(run, 1), run, ANN, 1 + (run % 4))
      const ben = edited(seedOf(run, 2), run, BEN, 1 + (run % 3))
      const result = merged(ann, ben.doc)
      const expected = edited(ann.seed, run, BEN, 1 + (run % 3)).doc
      for (const bytes of ann.changes) expected.apply(bytes)
      const all = tokensOf(result, SEED, BEN, ANN)
      // An element that was both moved and rewritten cannot be recognised.
      if (run % 3 === 0 || !kind.name.startsWith('list')) expect(all, `run ${run}`).toEqual([...new Set(all)])
      const written = [...tokensOf(ann.doc, ANN), ...tokensOf(ben.doc, BEN)]
      const kept = tokensOf(expected, BEN, ANN).filter((token) => written.includes(token))
      expect(all, `run ${run}`).toEqual(expect.arrayContaining(kept))
    }
  })

  test('edits arrive in a seed with other content', () => {
    for (const run of runs) {
      const ann = edited(seedOf(run, 1), run, ANN, 1 + (run % 4))
      const result = merged(ann, edited(seedOf(run, 2, 1 + (run % 3)), run, BEN, 0).doc)
      const all = tokensOf(result, SEED, RELEASE)
      expect(all, `run ${run}`).toEqual([...new Set(all)])
      expect(tokensOf(result, ANN), `run ${run}`).toEqual(tokensOf(ann.doc, ANN))
    }
  })
})

describe('between two releases', () => {
  const named = struct({ name: lww<string>() })
  const schema = defineSchema({
    chosen: lww<string>(),
    columns: list(struct({ name: lww<string>(), cards: list<string>() })),
    pages: tree(named),
    flow: graph({ node: named }),
    note: text(),
    body: richText(),
  })
  type Root = Fields<typeof schema.fields>
  const seedOf = (names: readonly string[], note: string) =>
    defineSeed(schema, (root) => {
      root.note.append(note)
      root.body.insert(0, `${note}\nSecond\nThird`)
      root.body.mark(note.length + 1, note.length + 7, 'bold')
      for (const name of names) {
        root.columns.create({ name })
        root.pages.create({ name })
        root.flow.create({ name })
      }
    })
  const older = seedOf(['To do', 'Doing', 'Done'], 'Write your notes here.')
  const newer = seedOf(['Ideas', 'To do', 'Doing', 'Done'], 'Welcome! Write all your notes here.')
  const meet = (ann: (root: Root) => void, ben: (root: Root) => void = () => {}) =>
    merged(begin(older, ANN, ann), begin(newer, BEN, ben).doc).root

  test('typing and deleting find their words, also those that others have typed in', () => {
    const { note } = meet(
      ({ note }) => {
        note.insert(16, ' and plans')
        note.delete(0, 6)
      },
      ({ note }) => note.insert(27, '-'),
    )
    expect(`${note}`).toBe('Welcome! all your not-es and plans here.')
  })

  test('an edit finds a record that others have renamed, and a deletion does not guess', () => {
    const rename = ({ columns }: Root) => columns.get(2)?.name.set('Active')
    const added = meet(({ columns }) => columns.get(1)?.cards.push('Soup'), rename)
    expect(added.columns.toJSON()).toEqual([
      { name: 'Ideas' },
      { name: 'To do' },
      { name: 'Active', cards: ['Soup'] },
      { name: 'Done' },
    ])
    const deleted = meet(({ columns }) => columns.delete(1), rename)
    expect(deleted.columns.length).toBe(4)
  })

  test('an edit does not go to a similar record that somebody else has made', () => {
    const notes = defineSchema({ notes: list(struct({ name: lww<string>(), x: lww<number>() })) })
    const sample = defineSeed(notes, (root) => root.notes.create({ name: 'Sample', x: 0 }))
    const other = defineSeed(notes, (root) => root.notes.create({ name: 'Welcome', x: 1 }))
    const ann = begin(sample, ANN, (root) => root.notes.get(0)?.name.set('Holiday'))
    const ben = begin(other, BEN, (root) => {
      root.notes.clear()
      root.notes.create({ name: 'Budget', x: 0 })
    })
    const names = merged(ann, ben.doc).root.notes.map(({ name }) => name.value)
    expect(names.sort()).toEqual(['Budget', 'Holiday'])
  })

  test('stored ids name the same records', () => {
    const seeded = meet((root) => root.chosen.set(root.columns.idAt(0)))
    expect(seeded.columns.byId(seeded.chosen.value as string)?.name.value).toBe('To do')
    const own = meet((root) => {
      root.chosen.set('')
      root.chosen.set(root.columns.create({ name: 'Later' }).id)
    })
    expect(own.columns.byId(own.chosen.value as string)?.name.value).toBe('Later')
  })

  test('nodes with generated ids are moved and deleted, except what others have put into them', () => {
    const { pages } = meet(
      ({ pages }) => {
        const [first, second, third] = pages.children().map(({ id }) => id) as [string, string, string]
        pages.move(third, first)
        pages.delete(second)
      },
      ({ pages }) => pages.create({ name: 'Bread' }, pages.children()[2]?.id),
    )
    const paths = Array.from(pages, ({ id }) =>
      pages
        .pathTo(id)
        .map(({ name }) => name.value)
        .join('/'),
    )
    expect(paths).toEqual(['Ideas', 'To do', 'To do/Done', 'Doing', 'Doing/Bread'])
  })

  test('an edge joins the same nodes', () => {
    const idOf = ({ flow }: Pick<Root, 'flow'>, name: string) =>
      [...flow].find((node) => node.name.value === name)?.id as string
    const root = meet((root) => root.flow.connect(idOf(root, 'To do'), idOf(root, 'Done')))
    expect(root.flow.edges()).toMatchObject([{ from: idOf(root, 'To do'), to: idOf(root, 'Done') }])
  })

  test('formats are added and removed, and blocks moved', () => {
    const edit = ({ body }: Root): void => {
      const at = (word: string): number => `${body}`.indexOf(word)
      body.mark(at('notes'), at(' here'), 'italic')
      body.mark(at('Second'), at('\nThird'), 'bold', null)
      const [first, second, third] = body.toJSON().content as [never, never, never]
      body.set({ content: [third, first, second] })
    }
    expect(meet(edit).body.toJSON()).toEqual(begin(newer, BEN, edit).doc.root.body.toJSON())
  })
})
