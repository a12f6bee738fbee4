/** The rows with which a text marks deleted and restored ids: docs/protocol/format-3.md, section 2, "Rows". */

const PACK = 1
const PACK_LOOKBACK = 64

export const hasOddCount = ({ counts }) => [...counts.values()].some((count) => count % 2 === 1)

const nameOf = ({ counts }) => JSON.stringify([...counts].sort())

/** Reads rows up to the end of the body. Each has `actor`, `first`, `count`, `mark`, and maybe `content`. */
export function readRows(reader, { actors, isState, readText }) {
  const rows = []
  const marks = [{ isKept: false, counts: new Map([[actors[0], 1]]) }]
  const after = (gap) => ({ actor: rows.at(-1).actor, first: rows.at(-1).first + rows.at(-1).count + gap })
  const add = (start, count, mark) => {
    const hasContent = mark.isKept && (!isState || hasOddCount(mark))
    rows.push({ ...start, count, mark, content: hasContent ? readText() : undefined })
  }
  while (!reader.isAtEnd) {
    const head = reader.varint()
    if (head === PACK) for (const { mark, count } of readPack(reader, rows)) add(after(0), count, mark)
    else if (head % 2 === 1) add(after(0), (head - 1) / 2, rows.at(-2).mark)
    else {
      const start = head & 2 ? { actor: actors[reader.varint()], first: reader.varint() } : after(reader.varint())
      const count = reader.varint()
      const number = Math.floor(head / 4)
      if (number > marks.length) marks.push(readMark(reader, actors))
      add(start, count, marks[number - 1])
    }
  }
  return rows
}

/** This client never purges, so it needs to know only whether the time is above 0. */
function readMark(reader, actors) {
  const isKept = reader.varint() > 0
  return { isKept, counts: new Map(reader.many(() => [actors[reader.varint()], reader.varint()])) }
}

function readPack(reader, rows) {
  const latestFirst = rows
    .slice(-PACK_LOOKBACK)
    .map(({ mark }) => mark)
    .filter(({ isKept }) => !isKept)
    .reverse()
  const recent = [...new Map(latestFirst.map((mark) => [nameOf(mark), mark])).values()]
  let [byte, taken] = [0, 0]
  const bit = () => {
    if (taken % 8 === 0) byte = reader.byte()
    return (byte >> (7 - (taken++ % 8))) & 1
  }
  const gamma = () => {
    let [zeros, value] = [0, 1]
    while (bit() === 0) zeros += 1
    for (; zeros > 0; zeros -= 1) value = 2 * value + bit()
    return value
  }
  return reader.many(() => {
    recent.unshift(...recent.splice(gamma(), 1))
    return { mark: recent[0], count: gamma() }
  })
}

/** Writes the rows with which `author`, actor 0 of the change, deletes ids. */
export function writeRows(body, ids, { author, indexOf, writeText }) {
  const rows = []
  for (const id of ids) {
    const last = rows.at(-1)
    if (!id.mark && !last?.id.mark && last?.id.actor === id.actor && last.id.counter + last.count === id.counter) {
      last.count += 1
    } else rows.push({ id, count: 1 })
  }
  let number = 1
  for (const { id, count } of rows) {
    // A visible id with a mark was restored, so its content is kept: the row defines a mark, and repeats the content.
    body.varint(4 * (id.mark ? ++number : 1) + 2)
    body.varint(indexOf(id.actor)).varint(id.counter).varint(count)
    if (!id.mark) continue
    body.varint(1).varint(1).varint(0)
    body.varint((id.mark.counts.get(author) ?? 0) + 1)
    writeText(id.unit)
  }
}
