/**
 * Merges changes whose author had not seen a request. Blocks are stored in one sequence, which knows nothing of columns
 * and sections, so such changes can tear a table or leave a block behind. A further change puts the blocks in order.
 */
import { counterpart, type Doc, type PlacedBlock, type RichText, Struct, type Wrapper } from '@joinery/core'
import type { Line } from '../rich-text/flat-text.ts'
import { type Grid, gridsIn, placeOf, type Sides } from '../rich-text/grids.ts'
import { Identified } from '../rich-text/identified.ts'
import type { MergedBlock } from '../rich-text/merged-blocks.ts'
import { richTextOf } from '../rich-text/stored.ts'
import { type TableGrids, withWholeTables } from '../rich-text/whole-tables.ts'
import { rewrite, withFewMoves } from '../rich-text/write-blocks.ts'
import { type Moments, withAddedLines } from './added-lines.ts'
import { restorePrepended, withPrependedFirst } from './prepended.ts'
import { strayText } from './stray-text.ts'

type Path = readonly Wrapper[]

export interface LateRun {
  /** The document as their author had it before them. They are applied to it, too. */
  readonly seen: Doc
  readonly changes: readonly Uint8Array[]
  /** The rich texts to repair, in any replica. */
  readonly texts: readonly Struct[]
  readonly isServer: Moments['isServer']
}

/** Applies late changes. Returns the change that has repaired the document, if it needed one. */
export function applyLate(doc: Doc, { seen, changes, texts, isServer }: LateRun): Uint8Array | undefined {
  const before = texts.map((text) => ({ text, base: read(text, seen), server: read(text, doc) }))
  for (const change of changes) for (const each of [doc, seen]) each.apply(change)
  return doc.change(() => {
    for (const { text, base, server } of before) {
      const target = textIn(text, doc)
      if (target === undefined) continue
      const moments = { base, server, isServer, author: read(text, seen), merged: new Identified(target) }
      const prepended = restorePrepended(target, moments)
      const merged = prepended === undefined ? moments.merged : new Identified(target, prepended)
      repair(target, { ...moments, merged }, prepended)
    }
  })
}

function textIn(text: Struct, doc: Doc): RichText | undefined {
  const found = counterpart(text, doc)
  return found instanceof Struct ? richTextOf(found) : undefined
}

const read = (text: Struct, doc: Doc): Identified => new Identified(textIn(text, doc))

function repair(target: RichText, moments: Moments, prepended: number | undefined): void {
  const blocks = withWholeTables(blocksInOrder(moments), tablesIn(moments))
  const markers = deletedAmongDeleted(moments, blocks)
  for (const position of markers) target.delete(position, 1)
  if (markers.length > 0) repair(target, { ...moments, merged: new Identified(target, prepended) }, prepended)
  else write(target, moments.merged, withFewMoves(blocks))
}

/** Throws if text was written again instead of moved: further late changes would then edit the wrong block. */
function write(target: RichText, merged: Identified, blocks: readonly MergedBlock[]): void {
  rewrite(target, merged.lines, blocks)
  const after = new Identified(target)
  const isMisplaced = ({ sources: [line], runs }: MergedBlock, index: number): boolean =>
    runs.length > 0 && runs === line?.block.runs && after.lineWith(merged, line.start + 1)?.index !== index
  if (blocks.some(isMisplaced)) throw new Error('blocks could not be moved to their places')
}

/**
 * The markers of the empty blocks to be deleted that were added behind a deleted one, the last first. Deleting them as
 * blocks would replace the format which keeps the typing in that one out of other blocks.
 */
function deletedAmongDeleted({ author, merged }: Moments, blocks: readonly MergedBlock[]): number[] {
  const kept = new Set(blocks.flatMap(({ sources }) => sources))
  const ending = new Map(author.lines.map((line) => [line.block.to, line]))
  const markers = author.lines.flatMap((line) => {
    const [now, before] = [merged.lineWith(author, line.start), ending.get(line.block.from - 1)]
    const isDeleted = now !== undefined && now.block.runs.length === 0 && !kept.has(now)
    return isDeleted && before && !merged.lineWith(author, before.start) && now.block.from > 0
      ? [now.block.from - 1]
      : []
  })
  return markers.sort((a, b) => b - a)
}

/** The server's side has the place of the request. A deleted table is one without rows. */
function tablesIn({ base, server, author }: Moments): TableGrids {
  const [sent, current, torn] = [gridsIn(server), gridsIn(author), tornTables(author)]
  const tables = new Map<unknown, Sides<Grid>>()
  for (const [table, grid] of gridsIn(base)) {
    if (!torn.has(table)) tables.set(table, [grid, sent.get(table) ?? new Map(), current.get(table) ?? new Map()])
  }
  return tables
}

/** Those with a row in several parts. Its author sees each part as a row, which a grid cannot express. */
function tornTables({ lines }: Identified): Set<unknown> {
  const [torn, rows] = [new Set<unknown>(), new Set<unknown>()]
  let last: unknown
  for (const { table, row } of lines.flatMap(({ block }) => placeOf(block.inside) ?? [])) {
    if (row !== last && rows.has(row)) torn.add(table)
    rows.add(row)
    last = row
  }
  return torn
}

function blocksInOrder(moments: Moments): MergedBlock[] {
  const pathOf = pathsIn(moments)
  const strays = strayText(moments)
  return withPrependedFirst(withAddedLines(moments), moments).flatMap((line) => {
    const [inside, runs, homeless] = [pathOf(line), strays.runs.get(line), strays.homeless.get(line)]
    const unchanged = inside === line.block.inside && runs === undefined ? line : undefined
    const block = { ...line.block, inside, runs: runs ?? line.block.runs, sources: [line], unchanged }
    const own = runs?.length === 0 && moments.merged.isLoose(line) ? [] : [block]
    if (homeless === undefined) return own
    // A cell that has no column ends up behind its table.
    const place = placeOf(inside)
    const apart = place ? [...inside.slice(0, place.depth + 2), { ...place.cell, ref: {} }] : inside
    return [...own, { ...block, inside: apart, runs: homeless, sources: [] }]
  })
}

/** Text that has lost its marker belongs to the cell in which it was typed. */
function pathsIn({ author, server, merged }: Moments): (line: Line<PlacedBlock>) => Path {
  const present = new Map<unknown, Path>()
  for (const { inside } of merged.lines.map(({ block }) => block)) {
    for (const [depth, { ref }] of inside.entries()) present.set(ref, inside.slice(0, depth + 1))
  }
  return (line) => {
    const { inside } = line.block
    if (!merged.isLoose(line)) return inside
    const typed = (server.lineWith(merged, line.start + 1) ?? author.lineWith(merged, line.start + 1))?.block.inside
    if (typed === undefined || !(placeOf(typed) || placeOf(inside))) return inside
    const known = typed.findLastIndex(({ ref }) => present.has(ref))
    return [...(present.get(typed[known]?.ref) ?? []), ...typed.slice(known + 1)]
  }
}
