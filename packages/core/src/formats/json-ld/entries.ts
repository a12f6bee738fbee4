/** Reads the stored values of a property. */
import { isObject } from '../../codec/json-shapes.ts'
import * as $ from '../../kernel/members.ts'
import type { Register } from '../../kernel/registers/register.ts'
import { compareWrites, type Write, withoutFallbacks } from '../../kernel/registers/writes.ts'
import { pushTo } from '../../lists.ts'
import type { OrMap } from '../../types/or-map.ts'
import * as tags from '../../types/tag-numbers.ts'
import type { Mode } from './rules.ts'
import { EditedSequence } from './sequence.ts'
import { idOf, isList, isTerm, prefixOf, type Term } from './terms.ts'

/**
 * The keys of a property's values, each with the last parts of the keys of its edits. Those of a text in one of several
 * languages start with a tab: unlike the others, they do not mark the property as having one value.
 */
export type ValueKeys = Map<string, string[]>

/** The last part of the key under which a text's language or datatype replaces that of its original. */
export const TAG = '@'

/** Groups the keys of a node by predicate and value. */
export function groupKeys(keys: readonly string[]): Map<string, ValueKeys> {
  const groups = new Map<string, ValueKeys>()
  for (const key of keys) {
    const [predicate = '', id, ...rest] = key.split('\t')
    if (id === undefined || rest.length > (rest[0] === '' ? 2 : 1)) continue
    const values: ValueKeys = groups.get(predicate) ?? new Map()
    groups.set(predicate, values)
    if (rest.length > 0) pushTo(values, `${predicate}\t${id}`, rest.join('\t'))
    else if (!values.has(key)) values.set(key, [])
  }
  return groups
}

interface Written {
  readonly term: Term
  readonly mode: Mode | undefined
  readonly timeMicros: number
  /** Whether this single value has overwritten an original. It takes no edits, and may share its key with others. */
  readonly isReplacement?: boolean
}

export interface Entry extends Written {
  readonly key: string
  sequence(): EditedSequence
}

function unwrap({ value, time: timeMicros, by }: Write): (Written & Pick<Write, 'by'>)[] {
  if (!isObject(value)) return isTerm(value) ? [{ term: value, mode: undefined, timeMicros, by }] : []
  const mode = 'text' in value ? 'text' : 'single'
  const term = value[mode]
  return isTerm(term) ? [{ term, mode, timeMicros, by, isReplacement: value.replaces === true && !isList(term) }] : []
}

/** Returns the writes of a key, the latest first. Unlike `node.writes`, it has fallbacks, and also sorts the losers. */
export function writesOf(node: OrMap, key: string): readonly Write[] {
  const writes = (node[$.find](key, tags.lww) as Register | undefined)?.state.live() ?? []
  return writes.length < 3 ? writes : writes.toSorted((a, b) => compareWrites(node[$.place].site, b, a))
}

/** Returns a literal with another prefix. */
export function retagged(term: Term, tag: unknown): Term {
  const prefix = prefixOf(term)
  return prefix !== undefined && typeof tag === 'string' && prefixOf(tag) === tag
    ? tag + term.slice(prefix.length)
    : term
}

const isPlain = ({ mode, term }: Written): boolean => !mode && !isList(term)

/**
 * Returns the values under a key: its concurrent replacements, or else its original with the edits.
 * @param isPerLanguage whether the first edit of an unmarked literal is that of a text in one of several languages.
 */
export function readEntries(node: OrMap, key: string, keys: ValueKeys, isPerLanguage: boolean): Entry[] {
  // Fallbacks count here, because a replacement among them hides an original.
  const writes = writesOf(node, key).flatMap(unwrap)
  const unedited = (write: Written): Entry => ({
    ...write,
    key,
    sequence: () => new EditedSequence(node, isPerLanguage && isPlain(write) ? `${key}\t` : key, write.term, []),
  })
  const replacements = writes.filter(({ isReplacement }) => isReplacement)
  if (replacements.length > 0) return withoutFallbacks(replacements).map(unedited)
  const written = writes.find(({ mode }) => mode) ?? writes[0]
  const tag = keys.get(key)?.includes(TAG) && node.getLww(`${key}\t${TAG}`)
  const original = written && tag ? { ...written, term: retagged(written.term, tag) } : written
  const { term = key.includes('\t[') ? [] : '"', mode, timeMicros = -1 } = original ?? {}
  const all = keys.get(key)?.filter((edit) => edit !== TAG) ?? []
  if (all.length === 0 || idOf(term) !== undefined) return original ? [unedited(original)] : []
  const edits = all.filter((edit) => edit[0] !== '\t')
  if (edits.length === 0) {
    if (!original) return []
    const translation = new EditedSequence(
      node,
      `${key}\t`,
      term,
      all.map((edit) => edit.slice(1)),
    )
    return [{ key, term: translation.term, mode, timeMicros, sequence: () => translation }]
  }
  const edited = new EditedSequence(node, key, term, edits)
  // Insertions outlive a concurrent removal of the original, unless the remover has stored the same version whole.
  const isStored = (name: string): boolean => node.has(`${key.split('\t')[0]}\t${name}`)
  if (!original && edited.isAssignedFrom(isStored)) return []
  return [{ key, term: edited.term, mode: isList(term) ? mode : 'text', timeMicros, sequence: () => edited }]
}
