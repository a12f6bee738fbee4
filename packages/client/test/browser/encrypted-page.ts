/** A visit to an encrypted document, for tests to call. */
import { defineSchema, text } from '@joinery/core'
import { browserStorage } from '../../src/browser.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { createClient } from '../../src/index.ts'

interface Visit {
  readonly url: string
  readonly word: string
}

/** Ann appends a word and shares the document with Ben. Returns its text. */
export async function visit({ url, word }: Visit): Promise<string> {
  const options = { url, tenant: 'acme', nodeId: 'browser', auth: 'ann' }
  const client = createClient({ ...options, storage: browserStorage({ name: 'app' }) })
  openEncryption(client, { documents: 'private/' })
  const doc = client.open('private/note', defineSchema({ body: text() }))
  await doc.ready
  doc.change(({ body }) => body.insert(body.length, word))
  await doc.saved()
  await documentEncryption(doc).share('user:ben')
  const body = `${doc.root.body}`
  await client.close()
  return body
}

Object.assign(globalThis, { visit })
