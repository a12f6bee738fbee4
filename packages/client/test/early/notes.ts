/** Two clients in one text, both of which receive early. */
import { defineSchema, text } from '@joinery/core'
import { type EarlyOptions, receiveEarly } from '../../src/early.ts'
import type { Client, DocOf } from '../../src/index.ts'
import { until } from '../live/support.ts'

export const schema = defineSchema({ body: text() })
type Note = DocOf<typeof schema>

export const type = (note: Note, more: string) => note.change(({ body }) => body.insert(body.length, more))
export const shows = (note: Note, body: string) => until(() => note.toJSON().body === body, `"${body}"`)

/** Each client saves a dot, so the server has received its request. */
export async function openNotes(clients: readonly [Client, Client], options?: EarlyOptions): Promise<[Note, Note]> {
  const open = async (client: Client): Promise<Note> => {
    receiveEarly(client, options)
    const note = client.open('note', schema)
    await note.loaded
    type(note, '.')
    await note.saved()
    return note
  }
  const notes: [Note, Note] = [await open(clients[0]), await open(clients[1])]
  await shows(notes[0], '..')
  return notes
}
