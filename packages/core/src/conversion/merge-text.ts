/** Merges three versions of a text or rich text that share no ids, by replaying them as concurrent edits. */
import type { ReplicaId } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Text } from '../containers/text.ts'
import type { TextContent } from '../containers/text-content.ts'
import { rewriteText } from '../diff/text.ts'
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
  write(stored, spec, isAlone ? mine : merged(spec, base, theirs, mine))
  if (shared) writeShared(to, shared)
}

/** Returns a plain text itself, and the characters of a rich text. */
const unitsOf = (text: Container | undefined) =>
  (text?.[$.tag] === tags.text ? text : text?.[$.find]?.('text', tags.text)) as Text | undefined

function write(text: Container, spec: Spec, value: Value): void {
  if (spec.tag === tags.text) rewriteText(text as TextContent, 0, `${text.toJSON()}`, `${value ?? ''}`)
  else (spec as FillingSpec<unknown>).fill(text, value ?? {})
}

function merged(spec: Spec, base: Value, ...versions: Value[]): JsonValue {
  const schema = defineSchema({ text: bare(spec) })
  const open = (name: string) => new BareDoc({ schema, actor: unnamedActor(name as ReplicaId), incarnation: NOWHERE })
  const result = open('base')
  const first = result.change(({ text }) => write(text, spec, base))
  for (const [i, value] of versions.entries()) {
    const fork = open(`fork ${i}`)
    if (first) fork.apply(first)
    const change = fork.change(({ text }) => write(text, spec, value))
    if (change) result.apply(change)
  }
  return jsonBy(spec, result.root.text)
}

/** A value cannot express them, so writing one would remove them. */
function hasSuggestions(text: Container): boolean {
  const formats = text[$.find]?.('formats', tags.ormap)?.toJSON() ?? {}
  return Object.values(formats).some((format) => Array.isArray(format) && isSuggestion(`${format[0]}`))
}
