/** Users with undo managers, who exchange changes as the SDK does. */
import { expect } from 'vitest'
import { Doc, type FieldSpecs, type JsonValue, type Schema } from '../../src/index.ts'
import type { GestureUndoManager } from '../../src/internal.ts'
import { testActor } from '../fuzz/actors.ts'

export class Person<S extends FieldSpecs> {
  readonly #name: string
  readonly #schema: Schema<S>
  doc: Doc<S>
  undo: GestureUndoManager

  constructor(name: string, schema: Schema<S>) {
    this.#name = name
    this.#schema = schema
    this.doc = new Doc({ schema, actor: testActor(name), incarnation: 'first' })
    this.undo = this.doc.undoManager({ groupMs: 0 })
  }

  restart(): void {
    const steps = JSON.parse(JSON.stringify(this.undo.steps())) as JsonValue
    const actor = testActor(this.#name, 1, 1_700_000_100_000)
    this.doc = Doc.load(this.doc.snapshot(), { schema: this.#schema, actor })
    this.undo = this.doc.undoManager({ groupMs: 0, steps })
  }

  receive({ doc }: Person<S>): void {
    this.doc.apply(doc.changesSince(this.doc.version()) ?? doc.snapshot())
  }
}

export function pair<S extends FieldSpecs>(schema: Schema<S>): [Person<S>, Person<S>] {
  return [new Person('ann', schema), new Person('ben', schema)]
}

export function sync<S extends FieldSpecs>(...people: Person<S>[]): void {
  for (const from of [...people, ...people]) for (const to of people) to.receive(from)
  for (const { doc } of people) expect(doc.toJSON()).toEqual(people[0]?.doc.toJSON())
}
