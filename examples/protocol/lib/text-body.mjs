/**
 * The encoding of a text in changes and snapshots: docs/protocol/format.md, section 3, "runs", "sequence" and "Text".
 */
import { Writer } from './bytes.mjs'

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

/** Reads runs of ids; `ids` tells for each id whether it is visible. */
function readRuns(reader, actors) {
  const owners = reader.many(() => ({ actor: reader.varint(), runs: reader.varint() }))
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
  return count === 0 ? { runs: [], content: [] } : { content: units(reader.block()), runs: readRuns(reader, actors) }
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
  sequence.add(filled)
  if (isState) for (const id of sequence.visible()) id.unit = unit.next().value
  for (const [actor, counter, count] of reader.many(() => [reader.varint(), reader.varint(), reader.varint()])) {
    for (let i = 0; i < count; i += 1) sequence.delete({ actor: actors[actor], counter: counter + i })
  }
  if (reader.varint() !== 0) throw new Error('waiting ids, which only occur without a server')
}

/** The body of an insertion: one run of the author, whose first id is `first`. */
export function insertion({ text, first, parent, side }, indexOf) {
  const body = new Writer().varint(text.length + 1).string(text)
  // One group, which belongs to the author, with one run.
  body.varint(1).varint(0).varint(1)
  body.varint(first - 1).varint(text.length - 1)
  if (parent === undefined) body.varint(side)
  else if (indexOf(parent.actor) === 0) body.varint(4 * (first - parent.counter) + side)
  else body.varint(4 * indexOf(parent.actor) + 2 + side).varint(parent.counter)
  // All ids are visible, none is deleted, none is waiting.
  return body.varint(0).varint(0).varint(0).finish()
}

/** The body of a deletion. */
export function deletion(ids, indexOf) {
  const stretches = []
  for (const { actor, counter } of ids) {
    const last = stretches.at(-1)
    if (last?.actor === actor && last.counter + last.count === counter) last.count += 1
    else stretches.push({ actor, counter, count: 1 })
  }
  const body = new Writer().varint(0).varint(stretches.length)
  for (const { actor, counter, count } of stretches) body.varint(indexOf(actor)).varint(counter).varint(count)
  return body.varint(0).finish()
}
