/**
 * Updates between the one who made them and the one who receives them: their bytes in one buffer, and nothing else of
 * them.
 */

/** @param updates of which some may be undefined: a transaction that changed nothing has none. */
export function pack(updates) {
  const present = updates.filter((update) => update !== undefined)
  return { bytes: Buffer.concat(present), ends: endsOf(present) }
}

function endsOf(updates) {
  const ends = new Uint32Array(updates.length)
  let end = 0
  updates.forEach(({ length }, i) => {
    end += length
    ends[i] = end
  })
  return ends
}

/** The updates as a socket gives them: views of what was received. */
export function unpack({ bytes, ends }) {
  const all = new Uint8Array(bytes)
  return Array.from(ends, (end, i) => all.subarray(i === 0 ? 0 : ends[i - 1], end))
}
