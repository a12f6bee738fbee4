/** A sync server with its console, and devices that edit documents of two tenants. */
import { type Client, createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, list, lww, text } from '@joinery/core'
import { type ConsoleServer, startConsole } from '../../../packages/server/test/console/console-server.ts'
import { pace } from '../../../scripts/vitest/pace.ts'
import { FOLDER, isPictured, stopping } from './pages.ts'

export const planSchema = defineSchema({
  title: lww<string>(),
  status: lww<string>(),
  notes: text(),
  steps: list<{ readonly text: string; readonly done: boolean }>(),
})

export interface ServerPage extends ConsoleServer {
  /** Opens the console for all tenants. */
  readonly operatorKey: string
  /** Keys of the tenant `acme`: for its web application, and for one device. */
  readonly webKey: string
  readonly kioskKey: string
  readonly globexKey: string
}

export async function startServerPage(): Promise<ServerPage> {
  // Pictures show half a minute of real load. Other tests need not wait for it.
  const at = await startConsole({ folder: FOLDER, limits: { loadStepMs: isPictured ? 500 : 50 } })
  stopping(at.close)
  const { keys, service } = at
  const { key: operatorKey } = await keys.create({ tenant: '', name: 'Operations', isOperator: true })
  const { key: webKey } = await keys.create({ tenant: 'acme', name: 'Web application' })
  const { key: kioskKey } = await keys.create({ tenant: 'acme', name: 'Kiosk', node: 'kiosk', role: 'writer' })
  for (let i = 1; i <= 120; i += 1) {
    const month = `${2020 + Math.floor(i / 12)}-${String(1 + (i % 12)).padStart(2, '0')}`
    await service.put({ tenant: 'acme', node: 'import' }, `reports/${month}`, {
      type: 'lww',
      value: { month, total: 40 * i },
    })
  }
  await service.put({ tenant: 'globex', node: 'import' }, 'plans/launch', { type: 'lww', value: 'a plan of globex' })
  const { key: globexKey } = await keys.create({ tenant: 'globex', name: 'Web application' })
  return { ...at, operatorKey, webKey, kioskKey, globexKey }
}

export function connect({ server }: ConsoleServer, nodeId: string, auth: string, tenant = 'acme'): Client {
  const client = createClient({ url: server.url, tenant, nodeId, auth, openSocket })
  stopping(() => client.close())
  return client
}

const PLANS = ['plans/launch', 'plans/hiring', 'plans/office-move', 'notes/monday']
const DEVICES = ['anna-laptop', 'ben-phone', 'carla-desk', 'dev-tablet', 'emil-phone', 'kiosk']

/** Devices edit the same few documents, sometimes more and sometimes less, until the returned function is called. */
export function work(at: ServerPage): () => Promise<void> {
  let hasEnded = false
  const edits = DEVICES.map(async (name, i) => {
    const client = connect(at, name, name === 'kiosk' ? at.kioskKey : at.webKey)
    const plans = [0, 1].map((more) => client.open(PLANS[(i + more) % PLANS.length] as string, planSchema))
    await Promise.all(plans.map((plan) => plan.ready))
    for (let n = 0; !hasEnded; n += 1) {
      const plan = plans[n % 2]
      plan?.change((root) => {
        if (n % 3 === 0) root.status.set(['draft', 'in review', 'agreed'][((n % 9) / 3) | 0] as string)
        else root.notes.insert(root.notes.length, `${name} ${n}. `)
      })
      if (n % 7 === 0) {
        const headers = { 'X-API-Key': at.webKey, 'X-Tenant-ID': 'acme', 'X-Node-ID': 'reports' }
        await (await fetch(`${at.server.url}/v1/docs?limit=20`, { headers })).arrayBuffer()
      }
      await pace(30 + 70 * (1 + Math.sin(Date.now() / 4_000 + i / 3)))
    }
  })
  const end = async (): Promise<void> => {
    hasEnded = true
    await Promise.all(edits)
  }
  stopping(end)
  return end
}
