/** An application that leaves everything to the defaults, for tests to call. */
import { defineSchema, list } from '@joinery/core'
import { eraseStorage } from '../../src/browser.ts'
import { partsOf } from '../../src/client/parts.ts'
import { openFiles } from '../../src/files.ts'
import { type ClientOptions, createClient } from '../../src/index.ts'

export async function start(options: ClientOptions) {
  const client = createClient(options)
  const doc = client.open('notes', defineSchema({ items: list<string>() }))
  await doc.ready
  // Steps are recorded from the first use of undo.
  void doc.undo
  return {
    client,
    doc,
    context: partsOf(client).context,
    async add(item: string) {
      await openFiles(client).add(doc, new Blob([item]))
      doc.change(({ items }) => items.push(item))
      await doc.durable()
    },
  }
}

Object.assign(globalThis, { start, eraseStorage })
