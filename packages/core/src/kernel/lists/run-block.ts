/** Decodes sequence runs and their content. */

import { FAST_PATHS } from '../../fast-paths.ts'
import type { RunColumns } from '../../sequence/run-columns.ts'
import { Sequence } from '../../sequence/sequence.ts'
import type { Decoder } from '../codec.ts'
import { orderRuns } from './run-order.ts'
import { type Run, readColumns, readSingle, toRuns } from './runs.ts'

/** A decoded run. `content` is shared by all runs of the block; `run.offset` locates this run's part. */
export interface Entry<C> {
  readonly run: Run
  readonly content: C
}

/** The runs of a block in columns, and their content. */
export interface Part<C> {
  readonly runs: RunColumns
  readonly content: C
}

/** Reads the content of `count` ids. */
export type ReadContent<C> = (input: Pick<Decoder, 'reader'>, count: number) => C

const NO_ENTRIES: readonly Entry<never>[] = []

/** Reads the runs of a delta, ordered so that each comes after its parent. */
export function readDelta<C>(input: Decoder, readContent: ReadContent<C>): readonly Entry<C>[] {
  const from = input.reader.at
  const shown = input.reader.varint()
  if (shown === 0) return NO_ENTRIES
  const content = readContent(input, shown - 1)
  const run = FAST_PATHS ? readSingle(input, shown - 1) : undefined
  if (run) return [{ run, content }]
  input.reader.at = from
  const { ordered, circular } = orderRuns(readEntries(input, readContent))
  if (circular.length > 0) input.reader.invalid('invalid encoding')
  return ordered
}

/** Reads runs whose content is stored in run order rather than document order. */
export function readEntries<C>(input: Decoder, readContent: ReadContent<C>): readonly Entry<C>[] {
  const part = readPart(input, readContent)
  return part ? toRuns(part.runs).map((run) => ({ run, content: part.content })) : NO_ENTRIES
}

export function readPart<C>(input: Decoder, readContent: ReadContent<C>): Part<C> | undefined {
  const shown = input.reader.varint()
  if (shown === 0) return undefined
  const content = readContent(input, shown - 1)
  const runs = readColumns(input)
  if (runs.shown !== shown - 1) input.reader.invalid('invalid length')
  return { runs, content }
}

/** Builds a sequence from a full state's runs. Throws `CORE_DECODE_INVALID` if they do not form a tree. */
export function loadRuns(input: Decoder, runs: RunColumns): Sequence {
  try {
    return Sequence.load(runs, input.site.actors.compare)
  } catch {
    // Rethrow as a decoding error, which includes the byte offset.
    return input.reader.invalid('invalid encoding')
  }
}

/** Returns the runs of a sequence in document order. `content` must be in the same order. */
export function inDocument<C>(sequence: Sequence, content: C): Entry<C>[] {
  const entries: Entry<C>[] = []
  let offset = 0
  sequence.forEachRun((actor, counter, count, deleted, parentActor, parentCounter, side) => {
    const placement = { parentActor, parentCounter, side }
    entries.push({ run: { actor, counter, count, deleted, placement, offset }, content })
    if (!deleted) offset += count
  })
  return entries
}
