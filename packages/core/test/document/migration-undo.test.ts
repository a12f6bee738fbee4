/** Undo of a deletion from before a migration brings the record back converted, and converts nothing twice. */
import { describe, expect, it } from 'vitest'
import {
  allTypes,
  defineMigration,
  defineSchema,
  type FieldSpecs,
  type JsonValue,
  list,
  lww,
  type Migration,
  richText,
  SchemaDoc,
  struct,
  text,
} from '../../src/index.ts'
import { type GestureUndoManager, planOf } from '../../src/internal.ts'
import { testActor } from '../fuzz/actors.ts'
import { type Board, CONTAINERS, create, KINDS, migrationOf, openBoard, remove, shapesIn } from './migration-boards.ts'

/** The same as the client sets up. */
function managerOf<S extends FieldSpecs>(doc: SchemaDoc<S>, migrations: readonly Migration[], steps?: JsonValue) {
  const manager = doc.undoManager({ groupMs: 0, ...(steps !== undefined && { steps }) }) as GestureUndoManager
  const plan = planOf(migrations[0] as Migration)
  manager.convert = (effects, authors) => plan?.convertRestored(doc, migrations, effects, authors)
  return manager
}

const stepsOf = (doc: Pick<Board, 'undoManager'>) =>
  JSON.parse(JSON.stringify(doc.undoManager().steps())) as Record<string, JsonValue>

const original = (name: string) => ({ name, x: 2, label: `${name}-label` })
const cases = CONTAINERS.flatMap((where) => Object.entries(KINDS).map(([name, kind]) => ({ where, name, kind })))

describe.each(cases)('after a migration to $name in a $where', ({ where, kind }) => {
  const migration = migrationOf(kind, where)
  const converted = (name: string) => ({ ...original(name), ...kind.convert(original(name)) })
  const all = { a: converted('a'), b: converted('b') }
  const migrationFor = (doc: Board) => migration.change(doc.snapshot(), allTypes)
  const deleteA = (doc: Board) => doc.change((root) => remove(root, where, 'a'))

  function start(): Board {
    const doc = openBoard('ann')
    doc.change((root) => {
      for (const name of ['a', 'b']) create(root, where, original(name))
    })
    doc.undoManager({ groupMs: 0 })
    return doc
  }

  function updated(old: Board, steps: JsonValue = stepsOf(old)): Board {
    const doc = openBoard('ann-updated', kind, old.snapshot())
    managerOf(doc, [migration], steps)
    return doc
  }

  function expectConvertedOnce(doc: Board): void {
    const undo = doc.undoManager()
    for (let round = 0; round < 2; round += 1) {
      undo.undo()
      for (const each of [doc, openBoard('reader', kind, doc.snapshot())])
        expect(shapesIn(each.root, where)).toEqual(all)
      undo.redo()
      expect(shapesIn(doc.root, where)).toEqual({ b: all.b })
    }
  }

  it('an earlier deletion is undone in the new form', () => {
    const old = start()
    deleteA(old)
    old.apply(migrationFor(old))
    expectConvertedOnce(updated(old))
  })

  it('so is one from stored steps that do not list migrations', () => {
    const old = start()
    deleteA(old)
    const { migrations: _, ...steps } = stepsOf(old)
    const doc = updated(old, steps)
    doc.apply(migrationFor(doc))
    expectConvertedOnce(updated(doc))
  })

  it('a concurrent deletion is undone without converting again', () => {
    const old = start()
    const change = migrationFor(old)
    deleteA(old)
    old.apply(change)
    const doc = updated(old)
    doc.undoManager().undo()
    expect(shapesIn(doc.root, where)).toEqual(all)
  })

  it.each([true, false])('so is a later one; the steps list migrations: %s', (isListed) => {
    const old = start()
    const doc = updated(old)
    doc.apply(migrationFor(old))
    deleteA(doc)
    const { migrations: _, done, ...rest } = stepsOf(doc)
    const unlisted = { ...rest, done: (done as JsonValue[][]).map((step) => step.slice(0, 3)) }
    expectConvertedOnce(updated(doc, isListed ? stepsOf(doc) : unlisted))
  })

  it('nothing is converted if the document has skipped the migration', () => {
    const doc = updated(start())
    deleteA(doc)
    doc.apply(planOf(migration)?.skip(doc) as Uint8Array)
    doc.undoManager().undo()
    expect(shapesIn(doc.root, where).a).toEqual(original('a'))
  })
})

it('a record takes several migrations in order, with rich text and the records inside it', () => {
  const cardsOf = <S extends FieldSpecs, T extends FieldSpecs>(card: S, task: T) =>
    defineSchema({ cards: list(struct({ ...card, tasks: list(struct(task)) })) })
  const first = cardsOf({ body: lww<string>() }, { title: lww<string>() })
  const second = cardsOf({ body: text() }, { title: text() })
  const third = cardsOf({ body: richText() }, { title: text() })
  const migrations = [
    defineMigration({ name: 'texts', from: first, to: second }, ({ cards }, old) => {
      for (const { id, body, tasks } of old.cards) {
        cards.byId(id)?.body.insert(0, `${body.value}!`)
        for (const task of tasks)
          cards
            .byId(id)
            ?.tasks.byId(task.id)
            ?.title.insert(0, task.title.value ?? '')
      }
    }),
    defineMigration({ name: 'rich', from: second, to: third }, ({ cards }, old) => {
      for (const { id, body } of old.cards) {
        cards.byId(id)?.body.insert(0, `${body}`)
        cards.byId(id)?.body.mark(0, 2, 'bold')
      }
    }),
  ] as Migration[]
  const old = new SchemaDoc({ schema: first, actor: testActor('ann'), types: allTypes, incarnation: 'here' })
  old.change(({ cards }) => [0, 1].map(() => cards.create({ body: 'Soup', tasks: [{ title: 'Salt' }] })))
  old.undoManager()
  old.change(({ cards }) => cards.delete(0))
  const doc = SchemaDoc.load(old.snapshot(), { schema: third, actor: testActor('ann-updated'), types: allTypes })
  const undo = managerOf(doc, migrations, stepsOf(old))
  for (const migration of migrations) doc.apply(migration.change(doc.snapshot(), allTypes))
  undo.undo()
  const [restored, kept] = doc.root.cards
  expect(restored?.toJSON()).toEqual(kept?.toJSON())
  expect(restored?.tasks.at(0)?.title.toString()).toBe('Salt')
})
