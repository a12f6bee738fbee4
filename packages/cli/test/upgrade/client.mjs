// A client of one version in a process of its own, which the test tells what to do. Its edits are those of the tests of
// the client.
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [root, node, ...urls] = process.argv.slice(2)
const load = (path) => import(pathToFileURL(join(root, 'packages', path)).href)
const { createClient } = await load('client/dist/index.js')
const { openSocket } = await load('client/dist/node.js')
const { defineSchema, json, lww, richText, struct, tree } = await load('core/dist/index.js')
const { anyEdit, countedEdit, schema, seeded } = await load('client/test/live/edits.mjs')

/** Documents with types that the released version does not have. */
const newer = tree && {
  text: defineSchema({ title: lww(), data: json(), body: richText() }),
  tree: defineSchema({ title: lww(), pages: tree(struct({ name: lww() })) }),
}

let connections = node.length
const client = createClient({
  url: urls[0],
  tenant: 'acme',
  nodeId: node,
  // Each connection goes to the next server, as through a load balancer.
  openSocket(url) {
    connections += 1
    return openSocket(url.replace(/\/\/[^/]+/, urls[connections % urls.length].slice('http:'.length)))
  },
  limits: { connectRetryMsMin: 10, connectRetryMsMax: 100 },
})
const docs = new Map()
const open = async (id) => {
  const doc = docs.get(id) ?? client.open(id, newer?.[id] ?? schema)
  docs.set(id, doc)
  await doc.ready
  return doc
}

let labels = 0
/** Adds an element, and answers it when the server has stored it. */
async function add(id) {
  const doc = await open(id)
  labels += 1
  const label = `${node} ${labels}`
  countedEdit(doc, label)
  await doc.saved()
  return label
}

const newerEdits = {
  text(root, label) {
    root.data.set(['by', label], { label })
    root.body.insert(0, label)
  },
  tree: (root, label) => root.pages.create({ name: label }),
}

let isEditing = false
let work = Promise.resolve([])
async function edit(ids) {
  const random = seeded(node.charCodeAt(0))
  const added = []
  while (isEditing) {
    const beganMs = performance.now()
    const id = random.pick(ids)
    for (let i = 0; i < 5; i += 1) anyEdit(await open(id), random)
    added.push({ id, label: await add(id) })
    // The pause grows on a slow machine, so that the servers have time to restart.
    await new Promise((resolve) => setTimeout(resolve, 4 * (performance.now() - beganMs) + random.below(100)))
  }
  return added
}

const commands = {
  add,
  /** Changes the document `text` or `tree` several times. */
  async extend(id) {
    const doc = await open(id)
    for (let i = 0; i < 50; i += 1) {
      doc.change((root) => newerEdits[id](root, `${node}-${i}`))
      await doc.saved()
    }
  },
  async begin(ids) {
    for (const id of ids) await open(id)
    isEditing = true
    work = edit(ids)
    work.catch(() => {})
  },
  /** Answers what the servers have acknowledged. */
  end() {
    isEditing = false
    return work
  },
  async look(id) {
    const doc = await open(id)
    const hash = createHash('sha256').update(doc.snapshot()).digest('hex')
    return { hash, value: doc.toJSON(), refused: doc.refused.list, connection: doc.status.connection }
  },
  async close(id) {
    const doc = await open(id)
    docs.delete(id)
    await doc.close()
  },
  delete: (id) => client.delete(id),
}

process.on('message', async ({ call, command, argument }) => {
  try {
    process.send({ call, answer: await commands[command](argument) })
  } catch (error) {
    process.send({ call, failed: `${error.code} ${error.message}` })
  }
})
process.on('disconnect', () => process.exit())
process.send({ call: 0 })
