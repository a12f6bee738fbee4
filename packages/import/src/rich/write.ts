/** Writes a new version of a rich text, so that concurrent edits stay in their blocks, list items and cells. */
import { type Container, richText } from '@joinery/core'
import { editTables, isSameJson, overrideLabels, type PlannedWrite, unitsOf } from '@joinery/core/internal'
import { richOptions } from '../schema.ts'
import type { RichValue } from '../value.ts'
import { matchBlocks, withStoredContainers } from './match.ts'
import { outlineOf } from './outline.ts'
import { planOf } from './plan.ts'

export function writeRich(container: Container, earlier: RichValue | undefined, value: RichValue): void {
  const rich = richText(richOptions(value)).handle(container)
  const after = outlineOf(value, rich)
  if (earlier === undefined) return void rich.replace(0, 1, after)

  const present = rich.blocks()
  const before = outlineOf(earlier, rich).map((block, i) => ({ ...block, inside: present[i]?.inside ?? [] }))
  const origins = matchBlocks(before, after)
  const wanted = withStoredContainers(before, after, origins)
  const options: PlannedWrite = { plan: planOf(before, after, origins), namesContainers: true }
  editTables(rich, present, wanted, () => {
    rich.replace(0, present.length, wanted, options)
    // A plan can misplace a block beside a moved first block. A diff of the texts corrects that.
    if (!isSameJson(rich.blocks().map(unitsOf), wanted.map(unitsOf))) rich.replace(0, rich.versions.length, wanted)
  })
  overrideLabels(rich)
}
