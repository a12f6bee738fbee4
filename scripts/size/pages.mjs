/** Small applications, set up as in the guides, whose weight is checked and reported. */
const text = { types: 'text', field: 'text()', edit: 'insert(0, key)' }
const records = { types: 'list, lww, struct', field: 'list(struct({ key: lww() }))', edit: 'create({ key })' }
const keyed = { types: 'lww, orMap, struct', field: 'orMap(struct({ key: lww() }))', edit: 'set(key, { key })' }

const page = ({ types, field, edit }) => `
  import { defineSchema, ${types} } from 'joinery'
  import { createClient } from 'joinery/client'
  const client = createClient({ tenant: 'app' })
  const doc = client.open('notes', defineSchema({ notes: ${field} }))
  doc.subscribe(() => document.body.replaceChildren(JSON.stringify(doc)))
  await doc.ready
  onkeydown = ({ key }) => doc.change(({ notes }) => notes.${edit})`

export const pages = {
  text: page(text),
  'a list of records': page(records),
}

const encrypted = (/** @type {string} */ plain) => ({
  plain,
  encrypted: `
    import { documentEncryption, openEncryption } from 'joinery/client/encrypted'
    ${plain.replace('const doc =', "globalThis.keys = openEncryption(client, { documents: '' })\n$&")}
    globalThis.members = documentEncryption(doc)`,
})

/** Pages with and without encryption. Encrypted content is stored in a map, whose code a page may have already. */
export const encryptedPages = {
  text: encrypted(page(text)),
  'a map of records': encrypted(page(keyed)),
}
