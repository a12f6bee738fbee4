/** Entity tags of documents. An `ETag` contains the store, the incarnation and the version. */
import { ConditionError, type Conditions, unmetCondition } from '@joinery/http'
import type { DocumentState, Precondition } from './types.ts'

/** Returns whether a path uses the document's `ETag`: the document itself, its `/ops` or one of its formats. */
export function isTagged(path: string): boolean {
  return /^\/v1\/docs\/[^/]+(?:\/(?:ops|geojson|jsonld))?$/.test(path)
}

/** Returns a string that identifies one version of a document. */
export function stateName({ storeId, incarnation, version }: Omit<DocumentState, 'id' | 'type'>): string {
  return [storeId, incarnation, version].map(encodeURIComponent).join('/')
}

export function entityTag(state: DocumentState): string {
  return `"${stateName(state)}"`
}

/** The headers from which each precondition was built, kept for forwarding the request to another server. */
const made = new WeakMap<Precondition, Conditions>()

/** Returns the headers from which a precondition was built, or undefined for a custom precondition. */
export function conditionsIn(precondition: Precondition): Conditions | undefined {
  return made.get(precondition)
}

/** A precondition that refuses the write if `If-Match` or `If-None-Match` does not hold. */
export function preconditionOf(conditions: Conditions | undefined): Precondition | undefined {
  if (conditions === undefined) return undefined
  const precondition: Precondition = (current) => {
    const unmet = unmetCondition(conditions, current && entityTag(current))
    if (unmet === undefined) return
    const found = current === undefined ? 'no such document exists' : `the document is at version ${current.version}`
    const extra = current === undefined ? {} : { version: current.version, incarnation: current.incarnation }
    throw new ConditionError('CONDITION_FAILED', `the ${unmet} precondition failed: ${found}`, { extra })
  }
  made.set(precondition, conditions)
  return precondition
}

/** Returns whether `If-None-Match` shows that the client has the current version. Throws `CONDITION_FAILED`. */
export function isKnown(conditions: Conditions | undefined, current: DocumentState): boolean {
  const isNews = conditions === undefined || unmetCondition(conditions, entityTag(current)) !== 'If-None-Match'
  if (isNews) preconditionOf(conditions)?.(current)
  return !isNews
}
