/**
 * Text in a lost block of a rich text would join the block before it, which may be an image or another table cell. So
 * the block is marked as deleted, which keeps that text apart. The mark has no effect once the block arrives.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import { SELF } from '../kernel/site.ts'
import { formatsOf, headAt, mapOf, PARENT, pathOf, textOf } from '../repeat/rich/stored.ts'
import { MARKER, readHead } from '../rich/blocks.ts'
import { Anchors } from '../rich/formats.ts'
import { INSIDE, REMOVED } from '../rich/names.ts'
import { unitAt } from '../rich/units.ts'
import { shortName } from '../types/new-ids.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import type { Loss, Outline } from './outline.ts'

export function markBlocks(rich: Target, marks: Outline, { site, originOf }: Loss): void {
  const containers = mapOf(rich, 'containers')
  const isLost = (key: string) => containers?.writes(key).every(({ dot }) => originOf(dot) === 'lost')
  const write = (map: string, key: string, value: JsonValue | undefined): void => {
    if (value !== undefined) marks.child(map, tags.ormap).child(key, tags.lww).value = value
  }
  for (const [i, { range, inside }] of blocksApart(rich, originOf).entries()) {
    const path = pathOf(containers, inside)
    const lost = path.filter(isLost)
    // A single cell does not make a row.
    const isHomeless = lost.some((id) => readHead(containers?.getLww(id))?.type.startsWith('table'))
    const format = [REMOVED, isHomeless ? '' : (path[0] ?? ''), ...range]
    write('formats', `${i.toString(36)}.${shortName(site.actors.id(SELF))}`, format)
    // Containers keep their ids, so that they are there once if the lost change arrives.
    for (const key of isHomeless ? [] : lost.flatMap((id) => [id, id + PARENT]))
      write('containers', key, containers?.getLww(key))
  }
}

interface Block {
  /** The anchors of its marker and of its end. */
  readonly range: readonly string[]
  readonly inside: JsonValue | undefined
}

/** Plain paragraphs join each other. So a struct that merely has a field named `text` has no such blocks. */
function blocksApart(rich: Target, originOf: Loss['originOf']): Block[] {
  const [text, formats] = [textOf(rich) as Text | undefined, formatsOf(rich)]
  if (text === undefined || formats.length === 0) return []
  const originAt = (at: number) => {
    const unit = unitAt(text, at)
    return originOf({ actor: text[$.place].site.actors.id(dotActor(unit)), counter: dotCounter(unit) })
  }
  const [anchors, blocks] = [new Anchors(text), [] as Block[]]
  /** The last marker that is not lost. */
  let before = -1
  for (const { 0: block, index } of text.toString().matchAll(new RegExp(`${MARKER}[^${MARKER}]*`, 'g'))) {
    if (originAt(index) !== 'lost') before = index
    if (before === index) continue
    const origins = new Set(Array.from({ length: block.length }, (_, i) => originAt(index + i)))
    // Older text returns to the block from which it was split, unless an edit has put another one in between.
    const isApart = origins.has(undefined) ? before >= 0 && originAt(before) === 'edit' : origins.has('edit')
    const head = headAt(formats, index)
    if (!isApart || head.size + headAt(formats, before).size === 0) continue
    const range = [anchors.write(index, false, ''), anchors.write(index + block.length - 1, true, '')]
    blocks.push({ range, inside: head.get(INSIDE) })
  }
  return blocks
}
