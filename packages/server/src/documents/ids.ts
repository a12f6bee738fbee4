/** Ids of the elements of lists and texts. */
import { type Doc, Rga, Text } from '@joinery/core'
import { idRunsOf } from '@joinery/core/internal'
import { rootOf } from '@joinery/sync'
import type { DocumentType, IdRun } from '../types.ts'

/** Maximum number of ids in an error response. Each takes 33 bytes, and after a restore all writers get an error. */
const REFUSAL_IDS_MAX = 10_000

export function sequenceOf(doc: Doc, type: DocumentType): Rga | Text | undefined {
  const root = type === 'rga' || type === 'text' ? rootOf(doc, type) : undefined
  return root instanceof Rga || root instanceof Text ? root : undefined
}

/** Returns the element ids of a list or text as runs, or an empty object for other types. */
export function idsOf(doc: Doc, type: DocumentType): { readonly idRuns?: readonly IdRun[] } {
  const sequence = sequenceOf(doc, type)
  return sequence === undefined ? {} : { idRuns: idRunsOf(sequence) }
}

/** Expands runs into individual ids. */
export function* eachId(runs: readonly IdRun[]): Generator<string, undefined> {
  for (const [id, count] of runs) {
    const at = id.indexOf('@')
    const [counter, actor] = [Number(id.slice(0, at)), id.slice(at)]
    for (let i = 0; i < count; i += 1) yield `${counter + i}${actor}`
  }
}

/** Adds an `ids` getter next to `idRuns`. It is lazy and not enumerable, so responses never include it. */
export function withLazyIds<A extends { readonly idRuns?: readonly IdRun[] }>(answer: A): A {
  const { idRuns } = answer
  if (idRuns === undefined) return answer
  let ids: readonly string[] | undefined
  return Object.defineProperty({ ...answer }, 'ids', { get: () => (ids ??= [...eachId(idRuns)]) })
}

/** Returns the individual element ids, unless there are more than `REFUSAL_IDS_MAX`. */
export function fewIdsOf(doc: Doc, type: DocumentType): { readonly ids?: readonly string[] } {
  const sequence = sequenceOf(doc, type)
  return sequence === undefined || sequence.length > REFUSAL_IDS_MAX ? {} : { ids: sequence.ids() }
}
