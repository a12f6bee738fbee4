/** Users with undo managers and one shared wall clock. */
import { expect } from 'vitest'
import { Doc, type FieldSpecs, type Fields, HybridClock, type JsonValue, type Schema } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

export const DAY_MS = 86_400_000

export interface WallClock {
  ms: number
}

export class User<S extends FieldSpecs> {
  readonly #name: string
  readonly #schema: Schema<S>
  readonly #wall: WallClock
  #epoch = 0
  doc: Doc<S>

  constructor(name: string, schema: Schema<S>, wall: WallClock) {
    this.#name = name
    this.#schema = schema
    this.#wall = wall
    this.doc = new Doc({ ...this.#options(), incarnation: 'first' })
    this.doc.undoManager({ groupMs: 0 })
  }

  #options() {
    const actor = { ...testActor(this.#name, this.#epoch++), clock: new HybridClock(() => ++this.#wall.ms) }
    return { schema: this.#schema, actor }
  }

  edit(mutate: (root: Fields<S>) => unknown): Uint8Array | undefined {
    return this.doc.change(mutate)
  }

  undo(): Uint8Array | undefined {
    return this.doc.undoManager().undo()
  }

  redo(): Uint8Array | undefined {
    return this.doc.undoManager().redo()
  }

  /** Starts again from a snapshot and stored steps, as another actor. */
  restart(): void {
    const steps = JSON.parse(JSON.stringify(this.doc.undoManager().steps())) as JsonValue
    this.doc = Doc.load(this.doc.snapshot(), this.#options())
    this.doc.undoManager({ groupMs: 0, steps })
  }

  receive({ doc }: User<S>, by: Transfer = 'changes'): void {
    this.doc.apply((by === 'changes' && doc.changesSince(this.doc.version())) || doc.snapshot())
  }
}

export const transfers = ['changes', 'snapshots'] as const
export type Transfer = (typeof transfers)[number]

/** Three users. Cem has written the first content, which all of them have. */
export function team<S extends FieldSpecs>(schema: Schema<S>, fill: (root: Fields<S>) => unknown, by?: Transfer) {
  const wall: WallClock = { ms: 1_700_000_000_000 }
  const users = ['ann', 'ben', 'cem'].map((name) => new User(name, schema, wall))
  const [ann, ben, cem] = users as [User<S>, User<S>, User<S>]
  /** Exchanges everything, and returns the value on which all agree. */
  const sync = () => {
    for (const from of [...users, ...users]) for (const to of users) if (to !== from) to.receive(from, by)
    for (const { doc } of [ben, cem])
      expect([doc.toJSON(), doc.snapshot()]).toEqual([ann.doc.toJSON(), ann.doc.snapshot()])
    return ann.doc.toJSON()
  }
  cem.doc.change(fill, { undo: false, evenIfEmpty: true })
  sync()
  return { ann, ben, cem, users, wall, sync }
}
