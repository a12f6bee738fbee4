/**
 * V8 discards optimized code when the last object of the relevant shape is collected, so a program that has one
 * document at a time would recompile everything for each. Two small documents are kept alive to prevent this. They
 * contain no maps or sets, because keeping those alive slows down changes to other maps and sets.
 */
import { actorId, replicaId } from '../causality/actor.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import type { Spec } from '../kernel/spec.ts'
import type { SchemaDoc } from './doc.ts'
import type { NewDocOptions } from './doc-types.ts'
import { defineSchema, type FieldSpecs, lww, pnCounter, text } from './schema.ts'

const SCHEMA = defineSchema({ text: text(), value: lww<number>(), count: pnCounter() })

/** Use a realistic time, not 0: engines store small integers differently, and code that sees both forms is slower. */
const WALL_MS = 1_700_000_000_000

type DocClass = new <S extends FieldSpecs>(options: NewDocOptions<S>) => SchemaDoc<S>
type Doc = SchemaDoc<typeof SCHEMA.fields>
type Root = Doc['root']

type Edit = (root: Root) => void

/** The most common edits, most frequent first, each with the field that it changes. */
const EDITS: readonly (readonly [keyof Root, Edit])[] = [
  ['text', ({ text }) => text.insert(text.length, 'a')],
  ['value', ({ value }) => value.set(1)],
  ['text', ({ text }) => text.insert(1, 'cd')],
  ['text', ({ text }) => text.delete(0, 1)],
  ['count', ({ count }) => count.increment()],
]

interface Living {
  readonly docs: readonly [Doc, Doc]
  /** The warm-up edits that have not run yet. */
  readonly left: Set<(typeof EDITS)[number]>
}

let living: Living | undefined
let playing = false

/**
 * Runs one warm-up edit per call, to spread the cost. Called for every new document except the first, because a program
 * with a single document does not benefit.
 * @param Type the `Doc` class, passed in to avoid a circular import.
 * @param schema selects the types to warm up. Warming up unused types could halve the speed of those in use.
 */
export function keepCompiled(Type: DocClass, schema: Spec | undefined): void {
  if (playing || living?.left.size === 0) return
  const next = nextEdit(living?.left ?? EDITS, schema)
  if (!next) return
  // Prevents recursion: the documents created below call this function too.
  playing = true
  const open = (name: string) => {
    const actor = { id: actorId(replicaId(name), new Uint8Array(12)), clock: new HybridClock(() => WALL_MS) }
    return new Type({ schema: SCHEMA, actor, incarnation: 'compiled' })
  }
  living ??= { docs: [open('a'), open('b')], left: new Set(EDITS) }
  living.left.delete(next)
  const [a, b] = living.docs
  const [, edit] = next
  // Edit twice on each side, because the first edit takes a different code path.
  for (const from of [a, b, a, b]) {
    const update = from.change(edit)
    if (update) (from === a ? b : a).apply(update)
  }
  playing = false
}

/** Returns the first edit whose container type occurs in the schema. */
function nextEdit(
  edits: Iterable<(typeof EDITS)[number]>,
  schema: Spec | undefined,
): (typeof EDITS)[number] | undefined {
  const tags = new Set(Object.values(schema?.fields ?? {}).map(({ tag }) => tag))
  for (const edit of edits) if (tags.has(SCHEMA.fields[edit[0]].tag)) return edit
  return undefined
}
