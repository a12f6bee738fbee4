/** Small applications whose weight is checked and reported. */
const OPTIONS = "nodeId: await deviceId(), storage: browserStorage({ name: 'app' })"

const clients = {
  memory: { imports: "import { createClient } from 'joinery/client'", options: "nodeId: 'page'" },
  stored: {
    imports: `
      import { createClient } from 'joinery/client'
      import { browserStorage, deviceId } from 'joinery/client/browser'`,
    options: OPTIONS,
  },
}

const text = { types: 'text', field: 'text()', edit: 'insert(0, key)' }
const records = { types: 'list, lww, struct', field: 'list(struct({ key: lww() }))', edit: 'create({ key })' }
const keyed = { types: 'lww, orMap, struct', field: 'orMap(struct({ key: lww() }))', edit: 'set(key, { key })' }

const page = ({ types, field, edit }, { imports, options }) => `
  import { defineSchema, ${types} } from 'joinery'
  ${imports}
  const client = createClient({ url: location.origin, tenant: 'app', ${options} })
  const doc = client.open('notes', defineSchema({ notes: ${field} }))
  doc.subscribe(() => document.body.replaceChildren(JSON.stringify(doc)))
  await doc.ready
  onkeydown = ({ key }) => doc.change(({ notes }) => notes.${edit})`

export const pages = {
  'text, no storage': page(text, clients.memory),
  'text, storage, tabs': page(text, clients.stored),
  'records, storage, tabs': page(records, clients.stored),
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
  text: encrypted(page(text, clients.stored)),
  'a map of records': encrypted(page(keyed, clients.stored)),
}
