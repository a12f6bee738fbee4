/** Writes a new version of a rich text, so that concurrent edits stay in their blocks, list items and cells. */
import { type Container, richText } from '@joinery/core'
import { writeBlocks } from '@joinery/core/internal'
import { richOptions } from '../schema.ts'
import type { RichValue } from '../value.ts'
import { changesBetween } from './embeds.ts'
import { matchBlocks, withSplitsAndJoins, withStoredContainers } from './match.ts'
import { outlineOf } from './outline.ts'

export function writeRich(container: Container, earlier: RichValue | undefined, value: RichValue): void {
  const rich = richText(richOptions(value)).handle(container)
  const after = outlineOf(value, rich)
  if (earlier === undefined) return void rich.replace(0, 1, after)

  const present = rich.blocks()
  const before = outlineOf(earlier, rich).map((block, i) => ({ ...block, inside: present[i]?.inside ?? [] }))
  const origins = matchBlocks(before, after)
  const successors = new Map(Array.from(origins, ([to, from]) => [from, after[to]]))
  writeBlocks(rich, withStoredContainers(before, after, origins), {
    origins: withSplitsAndJoins(before, after, origins),
    changes([source = 0], old, next) {
      const [was, now] = [before[source], successors.get(source)]
      return was?.units === old && now?.units === next ? changesBetween(was, now) : undefined
    },
  })
}
