/** Connected clients that play edits. In each document, one client only listens, and up to three write. */
import { setTimeout as pause } from 'node:timers/promises'
import { inBatches } from '../load/groups.mjs'

const WRITERS_MAX = 3
const WAIT_MS_MAX = 30_000

async function until(what, holds) {
  const endMs = performance.now() + WAIT_MS_MAX
  while (!holds()) {
    if (performance.now() > endMs) throw new Error(`timed out waiting for ${what}`)
    await pause(1)
  }
}

async function joinDocument(Client, { port, name, size }) {
  const join = async (listens) => {
    const client = new Client()
    await client.connect({ port, name, listens })
    await until('a document', () => client.isSynced)
    return client
  }
  const listener = await join(true)
  listener.sendEdit(listener.set('begun', true).frame)
  await until('the first edit', () => listener.acknowledged > 0)
  const others = []
  while (others.length < size - 1) others.push(await join(false))
  return { listener, writers: others.slice(0, WRITERS_MAX) }
}

export class Stage {
  groups = []
  #writers

  async connect(Client, { port, groups, size }) {
    await inBatches([...Array(groups).keys()], async (i) => {
      this.groups[i] = await joinDocument(Client, { port, name: `doc-${i}`, size })
    })
    this.#writers = this.groups.flatMap(({ writers }) => writers)
  }

  #pending() {
    return this.#writers.reduce((sum, { sent, acknowledged }) => sum + sent - acknowledged, 0)
  }

  /** Sends each edit when it is due, and waits for all acknowledgements. Only `pendingMax` holds edits back. */
  async play(edits, pendingMax) {
    const startMs = performance.now()
    for (let next = 0; next < edits.length; await pause(1)) {
      const end = pendingMax === undefined ? edits.length : Math.min(edits.length, next + pendingMax - this.#pending())
      for (; next < end && startMs + edits[next].dueMs <= performance.now(); next += 1) {
        const edit = edits[next]
        edit.sentMs = performance.now()
        edit.client.sendEdit(edit.frame)
      }
    }
    await until('acknowledgements', () => this.#pending() === 0)
  }

  /** When each of the edits reached its listener. Throws unless all do. */
  async arrivals(edits) {
    const times = new Map()
    // Decoding blocks this thread, which would delay the last updates.
    await pause(100)
    await until('updates', () => {
      for (const { listener } of this.groups) {
        for (const { frame, atMs } of listener.updates.splice(0))
          for (const id of listener.idsIn(frame)) times.set(id, atMs)
      }
      return edits.every(({ id }) => times.has(id))
    })
    return edits.map(({ id }) => times.get(id))
  }
}
