/**
 * Finds the JSON edits whose target others have changed. A copy merges them well if the others have converted a plain
 * value, because it gives the content the same ids. It merges them badly if they have replaced something: of two
 * assignments the earlier can win, and an edit of a removed element would be dropped instead of refused.
 */
import { Container, counterpart, type Doc, isSameJson, type JsonValue, OrMap, Rga } from '@joinery/core'
import { below, convertedIndex, type Found, isArray, isConvertedIn, isObject } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'
import { tokensOf } from '../records/pointers.ts'
import { pointersOf } from '../records/typed-values.ts'
import { stepOf } from './edits.ts'
import { innermost, isPatch, targetOf } from './whole-values.ts'

type Fate = 'converted' | 'replaced' | undefined

/** Whether a patch step or merged key uses a plain value or list element that others have replaced. */
export const entersReplaced = (present: Doc, seen: Doc, type: DocumentType, edit: Operation): boolean =>
  fatesOf(present, seen, type, edit).includes('replaced')

/** Whether a patch step edits inside a plain value that others have converted, and uses nothing that they replaced. */
export function entersConverted(present: Doc, seen: Doc, type: DocumentType, edit: Operation): boolean {
  const fates = (stepOf(edit)?.op ?? 'test') === 'test' ? [] : fatesOf(present, seen, type, edit)
  return fates.includes('converted') && !fates.includes('replaced')
}

function fatesOf(present: Doc, seen: Doc, type: DocumentType, edit: Operation): Fate[] {
  if (!isPatch(edit)) return []
  const step = stepOf(edit)

  const fateOf = (at: Found, [token, ...rest]: readonly string[], needsElement: boolean): Fate => {
    if (token === undefined || !(at instanceof Rga || at instanceof OrMap)) return undefined
    const [now, next] = [counterpart(at, present), below(at, at instanceof Rga ? Number(token) : token)]
    if (next === undefined) return undefined
    if (at instanceof Rga) {
      if ((rest.length > 0 || needsElement) && !hasElement(now, at.idAt(Number(token)))) return 'replaced'
    } else if (rest.length > 0 && !(next instanceof Container)) {
      const value = below(now, token)
      if (!(value instanceof Container)) return isSameJson(value, next) ? undefined : 'replaced'
      return isConvertedIn(value, at, token) && keepsPath(next, value, rest, needsElement) ? 'converted' : 'replaced'
    }
    return fateOf(next, rest, needsElement)
  }
  const map = targetOf(seen, type, edit)
  if (!step) return leavesOf(innermost(edit).value).map((path) => fateOf(map, path, false))
  return pointersOf(step).map((at) => fateOf(map, tokensOf(at), step.op === 'replace' || at === step.from))
}

/** Whether a converted value still has what a path passes through in the plain value. */
function keepsPath(plain: Found, now: Found, [token, ...rest]: readonly string[], needsElement: boolean): boolean {
  if (token === undefined) return true
  if (!(now instanceof Container)) return isSameJson(now, plain as JsonValue)
  if (!isArray(plain)) return rest.length === 0 || keepsPath(below(plain, token), below(now, token), rest, needsElement)
  if (!(now instanceof Rga)) return false
  const element = plain[Number(token)]
  if (element === undefined || (rest.length === 0 && !needsElement)) return true
  const index = convertedIndex(now, Number(token))
  return index !== undefined && keepsPath(element, below(now, index), rest, needsElement)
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
