/**
 * The encoding of a text in changes and snapshots: docs/protocol/format.md, section 3, "runs", "sequence" and "Text",
 * and the rows of docs/protocol/format-3.md.
 */
import { Writer } from './bytes.mjs'
import { readRows, writeRows } from './rows.mjs'

/** Decodes WTF-8 into UTF-16 units. An edit may have left half of a surrogate pair, which UTF-8 cannot represent. */
function units(bytes) {
  const found = []
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at]
    const size = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
    let point = size === 1 ? first : first & (0x7f >> size)
    for (const byte of bytes.subarray(at + 1, at + size)) point = (point << 6) | (byte & 63)
    // A surrogate pair has two units.
    found.push(...String.fromCodePoint(point).split(''))
    at += size
  }
  return found
}

/** Encodes UTF-16 units as WTF-8. */
function bytesOf(text) {
  return Uint8Array.from(
    [...text].flatMap((character) => {
      if (character.isWellFormed()) return [...Buffer.from(character)]
      const unit = character.charCodeAt(0)
      return [0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 63), 0x80 | (unit & 63)]
    }),
  )
}

/** Reads runs of ids; `ids` tells for each id whether it is visible. */
function readRuns(reader, actors, owners) {
  const runs = owners.flatMap(({ actor, runs: count }) => Array.from({ length: count }, () => ({ actor })))
  for (const run of runs) run.gap = reader.varint()
  for (const run of runs) run.size = reader.varint() + 1
  const ends = new Map()
  for (const run of runs) {
    run.first = (ends.get(run.actor) ?? 0) + run.gap + 1
    ends.set(run.actor, run.first + run.size - 1)
  }
  const placed = runs.map((run) => ({ ...run, ...readParent(reader, run, actors) }))
  const stretches = reader.many(() => reader.varint())
  const isVisible = stretches.flatMap((length, i) => Array(length).fill(i % 2 === 0)).values()
  return placed.map(({ actor, first, size, parent, side }) => {
    // The remaining ids are visible.
    const ids = Array.from({ length: size }, () => isVisible.next().value ?? true)
    return { actor: actors[actor], first, ids, parent, side }
  })
}

function readParent(reader, { actor, first }, actors) {
  const value = reader.varint()
  const side = value & 1
  const number = Math.floor(value / 4)
  if (value & 2) return { side, parent: { actor: actors[number], counter: reader.varint() } }
  return { side, parent: number === 0 ? undefined : { actor: actors[actor], counter: first - number } }
}

/** Runs, and the units of the visible ids. */
function readSequence(reader, actors) {
  const count = reader.varint()
  if (count === 0) return { runs: [], content: [] }
  const content = units(reader.block())
  const owners = reader.many(() => ({ actor: reader.varint(), runs: reader.varint() }))
  // `01 00 00` precedes the state of a text with covered words.
  return owners.length === 0 ? readSequence(reader, actors) : { content, runs: readRuns(reader, actors, owners) }
}

/**
 * Applies the body of a Text. The content of a change is in the order of its runs, that of a state in the order of the
 * document.
 */
export function applyBody(reader, { actors, sequence, isState }) {
  const { runs, content } = readSequence(reader, actors)
  const unit = content.values()
  const filled = runs.map((run) => ({
    ...run,
    ids: run.ids.map((isVisible) => (isVisible ? (isState ? '' : unit.next().value) : undefined)),
  }))
  const purged = reader.many(() => [reader.varint(), reader.varint(), reader.varint()])
  if (reader.varint() !== 0) throw new Error('waiting ids, which only occur without a server')
  const rows = readRows(reader, { actors, isState, readText: () => units(reader.block()) })
  if (!isState) for (const row of rows) sequence.mark(row)
  sequence.add(filled)
  if (isState) {
    for (const id of sequence.inOrder()) if (id.unit !== undefined) id.unit = unit.next().value
    for (const row of rows) sequence.load(row)
  }
  for (const [actor, counter, count] of purged) {
    for (let i = 0; i < count; i += 1) sequence.purge({ actor: actors[actor], counter: counter + i })
  }
}

/** The body of a planned edit, whose new ids begin with `first`. Only those of the text are visible. */
export function bodyOf({ text, runs, marked }, { author, first, indexOf }) {
  const body = new Writer()
  const writeText = (content) => body.block(bytesOf(content))
  if (runs.length === 0) body.varint(0)
  else {
    body.varint(text.length + 1)
    writeText(text)
    // One group, which belongs to the author.
    body.varint(1).varint(0).varint(runs.length)
    for (const i of runs.keys()) body.varint(i === 0 ? first - 1 : 0)
    for (const { size } of runs) body.varint(size - 1)
    let next = first
    for (const { size, parent, side } of runs) {
      if (parent === undefined) body.varint(side)
      else if (parent.actor === author) body.varint(4 * (next - parent.counter) + side)
      else body.varint(4 * indexOf(parent.actor) + 2 + side).varint(parent.counter)
      next += size
    }
    const hidden = next - first - text.length
    if (hidden === 0) body.varint(0)
    else body.varint(2).varint(text.length).varint(hidden)
  }
  // No id is purged, and none is waiting.
  body.varint(0).varint(0)
  writeRows(body, marked, { author, indexOf, writeText })
  return body.finish()
}
