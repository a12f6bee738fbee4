// Release test: many random histories.
/** Edits that are made again on a document that lacks others. */
import { documentTypes, testActor } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Doc, defineSchema, type JsonValue, type Patch } from '../src/index.ts'
import { RepeatedEdits, stepsIn } from '../src/repeat.ts'

const incarnation = 'i'

describe.each(Object.entries(documentTypes))('%s', (_, model) => {
  const schema = defineSchema({ value: model.spec })

  /** A document with the same content for each name, which goes on from there on its own. */
  const load = (parts: readonly Uint8Array[], name: string): Doc =>
    parts.length === 0
      ? new Doc({ schema, incarnation, actor: testActor(name) })
      : Doc.load(parts, { schema, actor: testActor(name) })
  const perform = (doc: Doc, ops: readonly unknown[]): Uint8Array[] => {
    const bytes = doc.change(() => {
      for (const op of ops) model.perform((doc.root as Record<string, unknown>).value, op)
    })
    return bytes === undefined ? [] : [bytes]
  }
  const shown = (doc: Doc): JsonValue => {
    const { value } = doc.toJSON() as Record<string, JsonValue>
    return value === undefined ? model.empty : model.canonical(value)
  }

  it.each(['everything', 'what was changed'])('an edit has the same effect again, comparing %s', async (compared) => {
    await fc.assert(
      fc.property(fc.array(model.ops, { maxLength: 5 }), fc.array(model.ops, { maxLength: 5 }), (first, then) => {
        const base = perform(load([], 'ann'), first)
        const [before, after, now] = [load(base, 'bob'), load(base, 'cleo'), load(base, 'dora')]
        let patches: readonly Patch[] = []
        after.subscribe((event) => {
          patches = event.patches
        })
        perform(after, then)
        const steps = compared === 'everything' ? undefined : stepsIn(after, patches)
        // Totals may be too large to be counted again.
        fc.pre(!/\d{16}/.test(JSON.stringify([before, after])))
        new RepeatedEdits().repeat(now, { before, after, fields: ['value'], steps })
        expect(shown(now)).toEqual(shown(after))
      }),
      { numRuns: 200 },
    )
  })
})
