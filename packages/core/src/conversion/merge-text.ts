/** Merges three versions of a text or rich text that share no ids, by replaying them as concurrent edits. */
import type { ReplicaId } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Text } from '../containers/text.ts'
import type { TextContent } from '../containers/text-content.ts'
import { commonPairs } from '../diff/sequence.ts'
import { rewriteText, textChanges } from '../diff/text.ts'
import { needsSpace, WORDS_AND_DATES } from '../diff/words.ts'
import { BareDoc } from '../document/bare-doc.ts'
import { NOWHERE, unnamedActor } from '../document/content-actor.ts'
import { defineSchema } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isSame } from '../kernel/repetition.ts'
import { bare, type FillingSpec, jsonBy, type Spec } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { isSuggestion } from '../rich/names.ts'
import { unconvertible } from './counterparts.ts'
import { sharedChanges, writeShared } from './shared-changes.ts'

type Value = JsonValue | undefined

interface Texts {
  readonly before: Container | undefined
  readonly after: Container
  readonly stored: Container
}

export function mergeText({ before, after, stored }: Texts, spec: Spec): void {
  const [base, mine, theirs] = [before, after, stored].map((text) =>
    text?.isBottom() === false ? jsonBy(spec, text) : undefined,
  )
  if (isSame(base, mine)) return
  if (hasSuggestions(stored)) unconvertible('the text has suggestions')
  const isAlone = isSame(base, theirs)
  const [was, is, to] = [before, after, stored].map(unitsOf)
  const shared = !isAlone && was && to && sharedChanges(to, `${was}`, `${is ?? ''}`)
  if (isAlone) write(stored, spec, mine)
  else writeApart(stored, spec, merged(spec, base, theirs, mine))
  if (shared) writeShared(to, shared)
}

/** Returns a plain text itself, and the characters of a rich text. */
const unitsOf = (text: Container | undefined) =>
  (text?.[$.tag] === tags.text ? text : text?.[$.find]?.('text', tags.text)) as Text | undefined

function write(text: Container, spec: Spec, value: Value): void {
  if (spec.tag === tags.text) rewriteAroundWords(text as TextContent, `${value ?? ''}`)
  else (spec as FillingSpec<unknown>).fill(text, value ?? {})
}

/** Others may have deleted the space behind a new word. Separators then keep it from joining a concurrent word. */
function writeApart(text: Container, spec: Spec, value: Value): void {
  const { site } = text[$.place]
  site.separates = (units, at, inserted) => {
    const continuesWord = at > 0 && needsSpace(units.slice(at - 1, at)) && needsSpace(inserted.charAt(0))
    return !continuesWord && needsSpace(inserted.slice(-1)) && !needsSpace(units.slice(at, at + 1))
  }
  try {
    write(text, spec, value)
  } finally {
    site.separates = undefined
  }
}

/** A diff may match spaces instead of a word. Written again, that word would pass what others have typed beside it. */
function rewriteAroundWords(text: TextContent, wanted: string): void {
  const present = `${text}`
  let [end, wantedEnd] = [present.length, wanted.length]
  for (const { from, to, length } of retypedWords(present, wanted).toReversed()) {
    rewriteText(text, from + length, present.slice(from + length, end), wanted.slice(to + length, wantedEnd))
    end = from
    wantedEnd = to
  }
  rewriteText(text, 0, present.slice(0, end), wanted.slice(0, wantedEnd))
}

/** Returns the words that a replacement deletes and inserts again, unless they are too few to relate its two sides. */
function retypedWords(present: string, wanted: string): { from: number; to: number; length: number }[] {
  const wordsOf = (text: string) => [...text.matchAll(WORDS_AND_DATES)].filter(([word]) => /[\p{L}\p{N}]/u.test(word))
  let shift = 0
  return textChanges(present, wanted).flatMap(({ at, count, inserted }) => {
    const [old, next, start] = [wordsOf(present.slice(at, at + count)), wordsOf(inserted), at + shift]
    shift += inserted.length - count
    const words = commonPairs(
      old.map(([word]) => word),
      next.map(([word]) => word),
    ).map(([i, k]) => {
      const [a, b] = [old[i] as RegExpExecArray, next[k] as RegExpExecArray]
      return { from: at + a.index, to: start + b.index, length: a[0].length }
    })
    return 3 * words.length >= Math.min(old.length, next.length) ? words : []
  })
}

function merged(spec: Spec, base: Value, ...versions: Value[]): JsonValue {
  const schema = defineSchema({ text: bare(spec) })
  const open = (name: string) => new BareDoc({ schema, actor: unnamedActor(name as ReplicaId), incarnation: NOWHERE })
  const result = open('base')
  const first = result.change(({ text }) => write(text, spec, base))
  const forks = versions.map((value, i) => {
    const fork = open(`fork ${i}`)
    if (first) fork.apply(first)
    const change = fork.change(({ text }) => write(text, spec, value))
    if (change) result.apply(change)
    return fork.root.text as TextContent
  })
  const { text } = result.root
  return spec.tag === tags.text ? withWordsApart(text as TextContent, forks) : jsonBy(spec, text)
}

/** Restores a space that one version has deleted, if the other has put a word beside it. */
function withWordsApart(text: TextContent, versions: readonly TextContent[]): string {
  const [starts, ends, joined] = [new Set<string>(), new Set<string>(), new Set<string>()]
  for (const version of versions) {
    const [content, ids] = [`${version}`, version.ids()]
    for (const [at, id] of ids.entries()) {
      if (!needsSpace(content.charAt(at))) continue
      if (needsSpace(content.charAt(at - 1))) joined.add(`${ids[at - 1]} ${id}`)
      else starts.add(id)
      if (!needsSpace(content.charAt(at + 1))) ends.add(id)
    }
  }
  const [content, ids] = [`${text}`, text.ids()]
  const isApart = (previous: string, id: string): boolean =>
    ends.has(previous) && starts.has(id) && !joined.has(`${previous} ${id}`)
  return ids.map((id, at) => (isApart(ids[at - 1] ?? '', id) ? ' ' : '') + content.charAt(at)).join('')
}

/** A value cannot express them, so writing one would remove them. */
function hasSuggestions(text: Container): boolean {
  const formats = text[$.find]?.('formats', tags.ormap)?.toJSON() ?? {}
  return Object.values(formats).some((format) => Array.isArray(format) && isSuggestion(`${format[0]}`))
}
