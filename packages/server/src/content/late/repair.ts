/**
 * Merges client changes that are concurrent with an HTTP request. Blocks are stored in one flat sequence without
 * columns or sections, so the merge can break a table or misplace a block. An extra change repairs the order.
 */
import { counterpart, type Doc, type PlacedBlock, type RichText, Struct, type Wrapper } from '@joinery/core'
import type { Line, MergedBlock } from '../rich-text/flat-text.ts'
import { type Grid, gridsIn, placeOf, type Sides } from '../rich-text/grids.ts'
import { Identified } from '../rich-text/identified.ts'
import { writeMerged } from '../rich-text/match.ts'
import { richTextOf } from '../rich-text/stored.ts'
import { type TableGrids, withWholeTables } from '../rich-text/whole-tables.ts'
import { type Moments, withAddedLines, withPrependedFirst } from './added-lines.ts'
import { strayText } from './stray-text.ts'

type Path = readonly Wrapper[]

export interface LateRun {
  /** The author's state before the late changes. `applyLate` applies the changes to this document too. */
  readonly seen: Doc
  readonly changes: readonly Uint8Array[]
  /** The rich texts to repair. They may belong to any replica of the document. */
  readonly texts: readonly Struct[]
  readonly isServer: Moments['isServer']
}

/** Applies late changes and repairs the result. Returns the repair change, if one was needed. */
export function applyLate(doc: Doc, { seen, changes, texts, isServer }: LateRun): Uint8Array | undefined {
  const before = texts.map((text) => ({ text, base: read(text, seen), server: read(text, doc) }))
  for (const change of changes) for (const each of [doc, seen]) each.apply(change)
  return doc.change(() => {
    for (const { text, base, server } of before) {
      const target = textIn(text, doc)
      if (target === undefined) continue
      repair(target, { base, server, isServer, author: read(text, seen), merged: new Identified(target) })
    }
  })
}

function textIn(text: Struct, doc: Doc): RichText | undefined {
  const found = counterpart(text, doc)
  return found instanceof Struct ? richTextOf(found) : undefined
}

const read = (text: Struct, doc: Doc): Identified => new Identified(textIn(text, doc))

function repair(target: RichText, moments: Moments): void {
  const blocks = withWholeTables(blocksInOrder(moments), tablesIn(moments))
  const markers = deletedAmongDeleted(moments, blocks)
  for (const position of markers) target.delete(position, 1)
  if (markers.length > 0) repair(target, { ...moments, merged: new Identified(target) })
  else writeMerged(target, moments.merged, blocks)
}

/**
 * Finds unwanted empty blocks added after a deleted block, and returns their marker positions in descending order. Only
 * their markers may be deleted. Deleting them as blocks would overwrite the formatting entry that keeps concurrently
 * typed text inside the deleted block.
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

/** Returns the base, server and author grids of each table, for a three-way merge. A deleted table has no rows. */
function tablesIn({ base, server, author }: Moments): TableGrids {
  const [sent, current, torn] = [gridsIn(server), gridsIn(author), tornTables(author)]
  const tables = new Map<unknown, Sides<Grid>>()
  for (const [table, grid] of gridsIn(base)) {
    if (!torn.has(table)) tables.set(table, [grid, sent.get(table) ?? new Map(), current.get(table) ?? new Map()])
  }
  return tables
}

/** Returns the tables with a non-contiguous row. Such a row appears as several rows, which a grid cannot express. */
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
    // Put the orphaned text in a new cell that has no column. Such cells are later moved to follow the table.
    const place = placeOf(inside)
    const apart = place ? [...inside.slice(0, place.depth + 2), { ...place.cell, ref: {} }] : inside
    return [...own, { ...block, inside: apart, runs: homeless, sources: [] }]
  })
}

/** Returns a lookup of each line's containers. Text that lost its block marker stays in its original cell. */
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
