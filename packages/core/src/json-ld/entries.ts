/** Reads the stored values of a property. */

import { dotActor } from '../causality/dot.ts'
import { isObject } from '../codec/json-shapes.ts'
import * as $ from '../kernel/members.ts'
import type { Register } from '../kernel/registers/register.ts'
import { isRestored, type Write, withoutFallbacks } from '../kernel/registers/writes.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import { EditedSequence } from './sequence.ts'
import { idOf, isList, isTerm, type Term, termKey } from './terms.ts'

/** How a property with one value merges. A property without a mode is a set. */
export type Mode = 'single' | 'text'

/** The keys of a property's values, each with the last parts of the keys of its edits. */
export type ValueKeys = Map<string, string[]>

interface Written {
  readonly term: Term
  readonly mode: Mode | undefined
  readonly timeMicros: number
  /** The actor that wrote the original, if known. */
  readonly author: number | undefined
  /** Whether this single value has overwritten an original. It takes no edits, and may share its key with others. */
  readonly isReplacement?: boolean
}

export interface Entry extends Written {
  readonly key: string
  sequence(): EditedSequence
}

function unwrap({ value, time: timeMicros, dot, by }: Write): (Written & Pick<Write, 'by'>)[] {
  const stamp = { timeMicros, by, author: isRestored(by) ? undefined : dotActor(dot) }
  if (!isObject(value)) return isTerm(value) ? [{ term: value, mode: undefined, ...stamp }] : []
  const mode = 'text' in value ? 'text' : 'single'
  const term = value[mode]
  return isTerm(term) ? [{ term, mode, ...stamp, isReplacement: value.replaces === true && !isList(term) }] : []
}

/** Returns the values under a key: its concurrent replacements, or else its original with the edits. */
export function readEntries(node: OrMap, key: string, keys: ValueKeys): Entry[] {
  // Unlike `node.writes`, this includes fallbacks: a replacement among them hides an original.
  const writes = (node[$.find](key, tags.lww) as Register | undefined)?.state.live().flatMap(unwrap) ?? []
  const unedited = (write: Written): Entry => ({
    ...write,
    key,
    sequence: () => new EditedSequence(node, key, write.term, []),
  })
  const replacements = writes.filter(({ isReplacement }) => isReplacement)
  if (replacements.length > 0) return withoutFallbacks(replacements).map(unedited)
  const original = writes.find(({ mode }) => mode) ?? writes[0]
  const { term = key.includes('\t[') ? [] : '"', mode, author, timeMicros = -1 } = original ?? {}
  const edits = keys.get(key) ?? []
  if (edits.length === 0 || idOf(term) !== undefined) return original ? [unedited(original)] : []
  const edited = new EditedSequence(node, key, term, edits)
  // Insertions outlive a concurrent removal of the original, unless the remover has stored the same version whole.
  const isStored = (name: string): boolean => node.has(`${key.split('\t')[0]}\t${name}`)
  if (!original && edited.isAssignedFrom(isStored)) return []
  return [{ key, term: edited.term, mode: isList(term) ? mode : 'text', timeMicros, author, sequence: () => edited }]
}

/**
 * Returns the lists that equal an earlier one by another author, as when replicas reach one version of a file through
 * different imports. A list that is repeated on purpose has a number after its hash.
 */
export function duplicateLists(entries: readonly Entry[]): Entry[] {
  const lists = entries.filter(({ key, term }) => isList(term) && /\t\[.{8}$/.test(key))
  if (lists.length < 2) return []
  const firsts = new Map<string, Entry>()
  return lists.filter((entry) => {
    const first = firsts.get(termKey(entry.term))
    if (!first) firsts.set(termKey(entry.term), entry)
    return first && (first.author === undefined || first.author !== entry.author)
  })
}
