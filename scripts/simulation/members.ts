/** The steps in which people and devices come and go. Some return a line for the log. */
import { editInPage, wishes } from './edits.ts'
import { choose, type Step } from './history.ts'
import { Violation } from './oracle/judge.ts'
import { marksIn } from './oracle/place.ts'
import { scheduler } from './runtime/scheduler.ts'
import { ROUND_MS } from './settle.ts'
import { Device } from './world/device.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

export const PAGES_MAX = 6
/** Two checks of identities: for the person's other devices, and then for the owners'. */
const NEWS_MS = 125_000

const isPersonal = ({ users, isFormer }: Device) => users.length === 1 && !isFormer

/** A new person, whose device starts offline. If they have not visited before, a share with them stays pending. */
export async function join(world: World, _: Page, { id, choices }: Step) {
  if (world.pages.length >= PAGES_MAX) return
  const device = world.createDevice(`guest${id}`)
  device.acceptsStrangers = false
  await world.operator.enrol(device.name)
  if (world.team && choices[1] % 2 === 0) await (await visit(world, device)).leave()
  if (choices[2] % 3 === 0) world.team?.withoutHistory.add(device.name)
  device.line.cut()
  world.pages.push(await world.open(device))
  await askOwner(world, choices[0])
}

/** A person's next device gets their keys, and may then be the first to edit the document offline. */
export async function addDevice(world: World, { device: first }: Page, step: Step) {
  if (world.pages.length >= PAGES_MAX || !isPersonal(first)) return undefined
  const device = new Device(`${first.user}-${step.id}`, world.server, [first.user])
  const lobby = await visit(world, device)
  await world.team!.unlock(lobby, choose(['approval', 'code'] as const, step.choices[1]))
  await scheduler.pass(ROUND_MS)
  await lobby.leave()
  const isOffline = step.choices[2] % 2 === 0
  if (isOffline) device.line.cut()
  const page = await world.open(device)
  world.pages.push(page)
  if (!isOffline) return undefined
  await scheduler.pass(ROUND_MS)
  return editInPage(wishes.insert, 'even if unknown')(world, page, step)
}

export function replaceCode({ team }: World, page: Page) {
  return isPersonal(page.device) ? team!.replaceCode(page) : undefined
}

export function loseDevice(world: World, { device }: Page): void {
  if (device.isFormer || world.devices.length < 3) return
  giveUp(world, device)
  for (const page of world.pagesOf(device)) page.crash()
  world.pages = world.pages.filter((page) => page.device !== device)
}

/** Somebody else has the device, and goes on using it with the person's session. */
export async function removeDevice(world: World, { device }: Page, { choices }: Step) {
  const sibling = choose(world.team!.siblingsOf(device), choices[0])
  if (!sibling || !isPersonal(device)) return undefined
  giveUp(world, device)
  // A device that learns of its removal stops using its keys.
  if (choices[2] % 3 < 2) device.line.blocked = /\/identities\//
  await world.team!.attend(sibling)
  return choices[1] % 3 > 0 ? spreadNews(world, [device]) : undefined
}

/** The application keeps the device key, although it should delete it. */
export async function signOut(world: World, page: Page, { choices }: Step) {
  const { device } = page
  if (world.devices.length < 3 || !isPersonal(device)) return undefined
  const outcome = await page.attempt(() => page.keys.signOut())
  if (outcome.state === 'failed' && /UNSENT|LAST_DEVICE/.test(outcome.code)) return world.reload(page)
  // Success promises that nothing is unsent, but a device cannot know what the server has lost.
  if (outcome.state === 'done' && !world.operator.expectsLosses)
    for (const edit of world.ledger.editsOf(device.name)) edit.isSaved = true
  giveUp(world, device)
  for (const each of world.pagesOf(device)) await world.reload(each)
  return choices[1] % 2 > 0 && world.team!.siblingsOf(device).length > 0 ? spreadNews(world, [device]) : outcome.state
}

/** An owner removes a person for good. Their devices go on editing. */
export async function expel(world: World, { device: { user }, device }: Page, { choices }: Step) {
  const devices = world.devices.filter((each) => each.user === user)
  if (!isPersonal(device) || world.devices.length - devices.length < 2) return undefined
  world.operator.expelled.add(user)
  for (const each of devices) giveUp(world, each)
  await askOwner(world, choices[0])
  return choices[1] % 3 === 0 ? spreadNews(world, devices) : undefined
}

/** An owner removes or demotes a member until the next grant. */
export async function demote(world: World, { device }: Page, { choices }: Step) {
  world.operator.intendRevocation(device.user, choose(['reader', undefined] as const, choices[1]))
  await askOwner(world, choices[0])
}

/** Opens a page that has the person's keys, but not the document. */
async function visit(world: World, device: Device): Promise<Page> {
  const page = await world.openLobby(device)
  await page.attempt(() => page.keys.loaded)
  return page
}

async function askOwner({ team, currentPages }: World, choice: number): Promise<void> {
  const owners = currentPages.filter(({ doc }) => doc.access.role === 'owner')
  const owner = choose(owners, choice)
  if (owner) await team?.attend(owner)
}

function giveUp({ team, ledger }: World, device: Device): void {
  device.line.cut()
  device.isFormer = true
  team?.gone.add(device)
  for (const edit of ledger.editsOf(device.name)) edit.loseLocalCopy()
}

/** After a restore, people repeat the removals that it has lost. */
export async function repeatRemovals(world: World) {
  const { operator, team, users } = world
  if (!operator.hasLostChanges || team!.removed.size === 0) return undefined
  for (const user of users) await operator.admit(user)
  return spreadNews(world, [])
}

/** Gives everybody else the time to learn of all removals. If they could, these hold for every later edit. */
async function spreadNews(world: World, removed: readonly Device[]) {
  const { ledger, shared, team } = world
  for (const device of removed) team!.removed.add(device)
  if (!(await learn(world))) return undefined
  // A user who is signed out learns nothing. The device returns to the present one.
  const present = shared.user
  for (const user of world.takesTurns ? [...shared.users.filter((each) => each !== present), present] : []) {
    await world.switchUser(user)
    if (!(await learn(world))) return undefined
  }
  for (const { name } of team!.removed) ledger.shutOut(name)
  return 'which everybody learns'
}

/** Returns whether all pages are up to date and have nothing left to do, including an owner's. */
async function learn(world: World): Promise<boolean> {
  const team = world.team!
  await world.heal()
  await scheduler.pass(ROUND_MS)
  for (const page of world.currentPages) await team.attend(page)
  await scheduler.pass(NEWS_MS)
  const pages = world.currentPages
  for (const page of pages) if (page.doc.status.connection !== 'live' || (await team.attend(page))) return false
  return pages.some(({ doc }) => doc.access.role === 'owner')
}

/** A removed device reads no later edit, even if the server gives it the document. */
export async function checkFormerDevices(world: World): Promise<void> {
  for (const device of world.team?.gone ?? []) {
    const secrets = world.ledger.edits.filter(({ hiddenFrom }) => hiddenFrom.includes(device.name))
    if (secrets.length === 0) continue
    if (world.operator.expelled.delete(device.user)) await world.operator.grant(device.user, 'reader')
    device.line.restore()
    device.repairStorage()
    const page = await world.open(device)
    await scheduler.pass(ROUND_MS)
    const shown = page.doc.isReady ? marksIn(JSON.stringify(page.doc)) : []
    const leaked = secrets.flatMap(({ words }) => words).filter((word) => shown.includes(word))
    if (leaked.length > 0) throw new Violation('leaked', `${device.name} reads ${leaked} after its removal`)
    page.crash()
  }
}
