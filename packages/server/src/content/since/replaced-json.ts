/**
 * Finds the JSON edits that a copy would merge badly. A plain array that both sides turn into a list is doubled, of two
 * assignments the earlier can win, and an edit of a removed element would be dropped instead of refused.
 */
import { Container, counterpart, type Doc, isSameJson, type JsonValue, OrMap, Rga } from '@joinery/core'
import { below, type Found, isObject } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'
import { tokensOf } from '../records/pointers.ts'
import { pointersOf } from '../records/typed-values.ts'
import { stepOf } from './edits.ts'
import { innermost, isPatch, targetOf } from './whole-values.ts'

/** Whether a patch step or merged key uses a plain value or list element that others have replaced. */
export function entersReplaced(present: Doc, seen: Doc, type: DocumentType, edit: Operation): boolean {
  if (!isPatch(edit)) return false
  const step = stepOf(edit)

  const leadsToReplaced = (at: Found, [token, ...rest]: readonly string[], needsElement: boolean): boolean => {
    if (token === undefined || !(at instanceof Rga || at instanceof OrMap)) return false
    const [now, next] = [counterpart(at, present), below(at, at instanceof Rga ? Number(token) : token)]
    if (next === undefined) return false
    if (at instanceof Rga) {
      if ((rest.length > 0 || needsElement) && !hasElement(now, at.idAt(Number(token)))) return true
    } else if (rest.length > 0 && !(next instanceof Container)) {
      const value = below(now, token)
      return value instanceof Container || !isSameJson(value, next)
    }
    return leadsToReplaced(next, rest, needsElement)
  }
  const map = targetOf(seen, type, edit)
  if (!step) return leavesOf(innermost(edit).value).some((path) => leadsToReplaced(map, path, false))
  return pointersOf(step).some((at) => leadsToReplaced(map, tokensOf(at), step.op === 'replace' || at === step.from))
}

/** A lookup by id also finds the element that an assignment has put in its place. */
function hasElement(list: Found, id: string): boolean {
  const index = list instanceof Rga ? list.indexOf(id) : undefined
  return index !== undefined && (list as Rga).idAt(index) === id
}

function leavesOf(value: JsonValue | undefined): string[][] {
  if (!isObject(value)) return [[]]
  return Object.entries(value).flatMap(([key, member]) => leavesOf(member).map((path) => [key, ...path]))
}
