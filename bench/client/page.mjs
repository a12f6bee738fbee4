/** The side of the page: what an application does, timed. Each subject brings the function that opens its document. */

let open
let doc

/** One clock for all pages of a machine. */
const now = () => performance.timeOrigin + performance.now()

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

export async function until(holds) {
  while (!holds()) await pause(5)
}

/** Runs what was put off to the end of the turn, as it would run before the next frame. */
async function endOfTurn() {
  for (let i = 0; i < 10; i += 1) await undefined
}

const bench = {
  async start(options) {
    const from = performance.now()
    doc = await open(options)
    const { length } = doc.field('items')
    // What a first screen shows.
    for (let i = 0; i < Math.min(50, length); i += 1) doc.titleOf(i)
    const at = performance.now()
    return { ms: at - from, sinceNavigationMs: at, length }
  },

  /** Waits until the server has been heard. */
  live: () => until(doc.isLive),

  async fill(items) {
    for (let from = 0; from < items; from += 100) {
      doc.change(() => {
        for (let i = from; i < from + 100; i += 1) doc.addItem(`Something to be done, number ${i}`)
      })
      await pause(0)
    }
    await doc.saved()
  },

  async write(characters) {
    const line = 'What people write is no noise, and lines end. '
    doc.change(() =>
      doc.field('notes').insert(0, line.repeat(Math.ceil(characters / line.length)).slice(0, characters)),
    )
    await doc.saved()
  },

  /** A key a time, here and there, while somebody listens as an editor does. Answers milliseconds per key. */
  async type(keys) {
    const times = []
    let heard = 0
    const end = doc.observe('notes', () => {
      heard += 1
    })
    let at = 50_000
    for (let i = 0; i < keys; i += 1) {
      if (i % 100 === 0) at = (at * 7919) % doc.field('notes').length
      const from = performance.now()
      doc.change(() => doc.field('notes').insert(at, 'x'))
      await endOfTurn()
      times.push(performance.now() - from)
      at += 1
      await pause(4)
    }
    end()
    if (heard !== keys) throw new Error(`heard of ${heard} keys`)
    await doc.saved()
    return times
  },

  /** Edits of a list of things to do. */
  async edit(count) {
    for (let i = 0; i < count; i += 1) {
      doc.change(() => {
        if (i % 4 === 0) doc.addItem(`thing ${i}`)
        else if (i % 4 === 1) doc.finish((i * 31) % doc.field('items').length)
        else if (i % 4 === 2) doc.field('notes').insert(doc.field('notes').length, `note ${i} `)
        else doc.addTag(`tag ${i % 100}`)
      })
      if (i % 100 === 0) await pause(0)
    }
    await doc.saved()
  },

  /** Tells how long each edit of another page took to be seen here. */
  watch(count) {
    const times = []
    let at = doc.field('stamps').length
    const last = at + count
    globalThis.seen = new Promise((resolve) => {
      const end = doc.observe('stamps', () => {
        for (; at < doc.field('stamps').length; at += 1) times.push(now() - doc.field('stamps').get(at))
        if (at < last) return
        end()
        resolve(times)
      })
    })
  },
  seen: () => globalThis.seen,
  opened: () => bench.started,

  async send(count) {
    for (let i = 0; i < count; i += 1) {
      doc.change(() => doc.addStamp(now()))
      await pause(15)
    }
  },

  close: () => doc.close(),
}

export function measurePage(openDocument) {
  open = openDocument
  Object.assign(globalThis, { bench })
  if (location.hash !== '') bench.started = bench.start(JSON.parse(decodeURIComponent(location.hash.slice(1))))
}
