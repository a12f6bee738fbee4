/** Uses the client with only the APIs that every runtime has. */
import { defineSchema, lww, text } from 'joinery'
import { createClient } from 'joinery/client'
import { openHttp } from 'joinery/client/fallback'
import { openFiles } from 'joinery/client/files'

export const schema = defineSchema({ notes: text(), photo: lww() })
export const connect = (url, options) => createClient({ url, tenant: 'home', nodeId: crypto.randomUUID(), ...options })

async function until(isDone) {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 10))
}

/** Appends a word and attaches a file over a WebSocket. Returns what a second client receives over plain requests. */
export async function visit(url, word, storage) {
  const clients = [connect(url, storage && { storage, nodeId: 'phone' }), connect(url, { openSocket: openHttp })]
  const [uploads, downloads] = clients.map((client) => openFiles(client))
  const [mine, theirs] = clients.map((client) => client.open('trip', schema))
  try {
    await until(() => [mine, theirs].every(({ status }) => status.connection === 'live'))
    const photo = await uploads.add(mine, new Blob([word.repeat(100_000)]), { name: word })
    mine.change((root) => {
      root.notes.insert(root.notes.length, word)
      root.photo.set(photo)
    })
    await Promise.all([mine.saved(), uploads.saved()])
    await until(() => theirs.root.photo.value?.name === word)
    const { size } = await downloads.read(theirs, photo)
    return { notes: theirs.root.notes.toString(), size }
  } finally {
    await Promise.all(clients.map((client) => client.close()))
  }
}
