/** Reads a rich text from its containers. `RichText` is not imported, so that pages without one stay small. */
import type { JsonValue } from '../../codec/json.ts'
import * as $ from '../../kernel/members.ts'
import type { Target } from '../../kernel/repetition.ts'
import * as tags from '../../kernel/tags.ts'
import { Anchors, byAge, type Format, place, readFormat } from '../../rich/formats.ts'
import { BLOCK } from '../../rich/names.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Text } from '../../types/text.ts'

/** The suffix of the key that holds a container's parent. */
export const PARENT = '/in'

export const textOf = (rich: Target | undefined): Target | undefined => rich?.[$.find]?.('text', tags.text)

export const mapOf = (rich: Target, name: 'formats' | 'containers'): OrMap | undefined =>
  rich[$.find](name, tags.ormap) as OrMap | undefined

/** Returns the formats with their current ranges, oldest first. */
export function formatsOf(rich: Target, keys?: readonly string[]): Format[] {
  const [text, map] = [textOf(rich) as Text | undefined, mapOf(rich, 'formats')]
  if (!text || !map) return []
  const anchors = new Anchors(text)
  const formats = (keys ?? map.keys()).flatMap((key) => readFormat(map, key, anchors) ?? [])
  for (const format of formats) place(format, text)
  return formats.sort(byAge)
}

/** A block's type, attributes and container, by the names of their formats. Empty for a plain paragraph. */
export type Head = ReadonlyMap<string, JsonValue>

export function headAt(formats: readonly Format[], marker: number): Head {
  const covering = formats.filter(({ name, from, to }) => from <= marker && marker < to && name.startsWith(BLOCK))
  const latest = new Map(covering.map(({ name, value }) => [name, value]))
  return new Map([...latest].filter(([, value]) => value !== null))
}

/** Returns the id of a container and those around it. */
export function pathOf(containers: OrMap | undefined, innermost: JsonValue | undefined): string[] {
  const ids = new Set<string>()
  for (let id = innermost; typeof id === 'string' && !ids.has(id); id = containers?.getLww(id + PARENT)) ids.add(id)
  return [...ids]
}
