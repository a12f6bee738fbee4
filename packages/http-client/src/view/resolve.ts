/**
 * Finds the ids that the server assigned to the elements inserted by a request.
 *
 * The response shows the document right after the request, so those elements are the newest ones of the server's actor,
 * numbered in insertion order. The values must match for exactly one actor: a wrong match would misplace text, whereas
 * no match only causes dependent requests to be refused.
 */
import type { JsonValue } from '@joinery/core'
import type { Created } from '../outbox/records.ts'
import { parseElementId } from './packed-ids.ts'

interface Candidate {
  readonly id: string
  readonly counter: number
  readonly value: JsonValue
}

/**
 * @param known the ids that existed before the request, used to disambiguate if several actors match.
 * @returns a map from temporary reference to id, or undefined if there is no unique match.
 */
export function resolveCreated(
  created: readonly Created[],
  after: { readonly ids: readonly string[]; readonly units: readonly JsonValue[] },
  known: ReadonlySet<string>,
): ReadonlyMap<string, string> | undefined {
  if (created.length === 0) return new Map()
  const fitting = byActor(after)
    .map((list) => list.sort((a, b) => a.counter - b.counter).slice(-created.length))
    .filter((list) => list.length === created.length && list.every((one, i) => same(one.value, created[i]?.value)))
  const fresh = fitting.length > 1 ? fitting.filter((list) => !list.some(({ id }) => known.has(id))) : fitting
  const [only] = fresh
  if (fresh.length !== 1 || !only) return undefined
  return new Map(created.map(({ ref }, index) => [ref, (only[index] as Candidate).id]))
}

function byActor(after: { readonly ids: readonly string[]; readonly units: readonly JsonValue[] }): Candidate[][] {
  const lists = new Map<string, Candidate[]>()
  for (const [index, id] of after.ids.entries()) {
    const parsed = parseElementId(id)
    if (!parsed) continue
    const list = lists.get(parsed.actor) ?? []
    lists.set(parsed.actor, list)
    list.push({ id, counter: parsed.counter, value: after.units[index] as JsonValue })
  }
  return [...lists.values()]
}

function same(a: JsonValue, b: JsonValue | undefined): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b)
}
