/** How to start each host, and how to write and read one record with it. */
import { join } from 'node:path'
import { published } from '../lib/published.mjs'

const { nodeControlClient } = await published('joinery/node')
const headers = { 'Content-Type': 'application/json', 'X-Tenant-ID': 'bench', 'X-Node-ID': 'bench' }
const HTTP = ['--addr', '127.0.0.1:0']
const PEERING = ['--secret', 'secret', '--listen', 'tcp://127.0.0.1:0']

async function request(method, url, body) {
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error(`${method} ${url}: ${await response.text()}`)
  return await response.json()
}

const control = (directory) => nodeControlClient(join(directory, 'control'))
const asFields = (values) => Object.fromEntries(values.map((value, i) => [`field${i}`, value]))
const asAdditions = (values) => values.map((elem) => ({ path: ['tags'], of: 'orset', type: 'add', elem }))

export const hosts = {
  serve: {
    args: ['serve', ...HTTP],
    records: 1_000,
    values: 1_000,
    write: ({ url }, id, value) => request('PUT', `${url}/v1/docs/${id}`, { type: 'orset', value }),
    read: async ({ url }, id) => (await request('GET', `${url}/v1/docs/${id}`)).value,
  },
  node: {
    args: ['node', 'start', '--name', 'a', '--control', 'control', ...PEERING],
    records: 1_000,
    values: 1_000,
    write: ({ directory }, id, values) => control(directory).set(id, asAdditions(values)),
    read: async ({ directory }, id) => (await control(directory).get(id)).tags,
  },
  cluster: {
    args: ['cluster', 'start', '--name', 'a', ...HTTP, ...PEERING],
    records: 4_000,
    values: 50,
    write: ({ url }, id, values) => request('PUT', `${url}/v1/vms/${id}`, { metadata: asFields(values) }),
    read: async ({ url }, id) => Object.values((await request('GET', `${url}/v1/vms/${id}`)).metadata),
  },
  catalog: {
    args: ['catalog', 'serve', '--node-id', 'a', ...HTTP],
    records: 4_000,
    values: 50,
    write: ({ url }, id, values) => request('POST', `${url}/images/add/${id}`, asFields(values)),
    read: async ({ url }, id) => Object.values((await request('GET', `${url}/images/${id}`)).metadata),
  },
}
