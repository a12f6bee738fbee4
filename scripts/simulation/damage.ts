/** The steps that damage a stored record. Each returns a line for the log. */
import { choose, type Step } from './history.ts'
import { Violation } from './oracle/judge.ts'
import { scheduler } from './runtime/scheduler.ts'
import { isIdle } from './settle.ts'
import type { Page } from './world/page.ts'
import { DOCUMENT, TENANT } from './world/schema.ts'
import type { World } from './world/world.ts'

const CONTENT = ['change', 'change', 'snapshot'] as const
const PARTS = [...CONTENT, 'head'] as const
/** The status with which a server answers once it has loaded an encrypted document. */
const ENCRYPTED = 409
const SYNC_MS = 10_000
const REPAIR_MS = 20_000

/** A server that keeps running can repair the damage from memory. */
export async function damageServer({ operator, server }: World, _: Page, { choices }: Step) {
  const part = operator.damage(choose(PARTS, choices[0])!, choices[1])
  if (choices[2] % 3 === 0) return part
  server.crash()
  await server.resume()
  return `${part ?? 'nothing'}, and restart`
}

/** An owner's device that has the whole document must repair it without an operator. */
export async function damageSyncedServer(world: World, _: Page, { choices }: Step) {
  const { operator, server, pages } = world
  await world.heal()
  await scheduler.pass(SYNC_MS)
  if (!pages.some((page) => isIdle(page) && page.doc.access.role === 'owner')) return undefined
  const part = operator.damage(choose(CONTENT, choices[0])!, choices[1])
  if (part === undefined) return undefined
  const read = () =>
    server.call('GET', `docs/${DOCUMENT}`, { tolerated: [503], accepted: world.team ? [ENCRYPTED] : [] })
  server.crash()
  // A server notices damage only in what it reads.
  await read()
  await scheduler.pass(REPAIR_MS)
  if ((await read()) === undefined) throw new Violation('unrepaired', world.describe())
  return part
}

/** The application forgets a copy that does not load. */
export async function damageDevice(world: World, { device }: Page, { choices }: Step) {
  if (device.users.length > 1) return undefined
  const [pages, part, { contents }] = [world.pagesOf(device), choose(PARTS, choices[0])!, device.disk]
  for (const page of pages) page.crash()
  device.repairStorage()
  // A page opens nothing until the server has accepted its credentials.
  world.server.expired.delete(device.user)
  for (const key of contents.keysOf(TENANT)) contents.damage(key, part, choices[1])
  const hasForgotten = await (await world.open(device)).forgetIfDamaged()
  if (hasForgotten) for (const edit of world.ledger.editsOf(device.name)) edit.loseLocalCopy()
  for (const page of pages) await world.reopen(page)
  return hasForgotten ? part : undefined
}
