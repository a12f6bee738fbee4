/** The steps in which devices and tabs begin the document with their own seeds. */
import { editInPage, wishes } from './edits.ts'
import { choose, type Step } from './history.ts'
import { PAGES_MAX } from './members.ts'
import { scheduler } from './runtime/scheduler.ts'
import { ROUND_MS } from './settle.ts'
import { Device } from './world/device.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

/** Keeps the marks of one step's edits apart from those of all steps. */
const IDS_APART = 100

/** A person's next device edits the document before it has seen it, in two tabs at once if it has tabs. */
export async function beginOnNewDevice(world: World, { device: first }: Page, step: Step) {
  if (world.pages.length >= PAGES_MAX || first.users.length > 1 || first.isFormer) return undefined
  const device = await nextDeviceOf(world, first, `${step.id}`)
  const tabs: Page[] = []
  for (let count = world.features.has('tabs') ? 2 : 1; count > 0; count -= 1) {
    tabs.push(await world.open(device))
    world.pages.push(tabs.at(-1)!)
  }
  await scheduler.pass(ROUND_MS)
  if (step.choices[1] % 3 === 0) device.line.restore()
  const lines = await editAtOnce(world, tabs, step)
  const closed = tabs[step.choices[2] % 4]
  if (closed) await world.reload(closed)
  return lines.join('; ')
}

/** The newest device connects while it shows another document, so that its edits are sent in the background. */
export async function visitLobby(world: World) {
  const { device } = world.pages.at(-1)!
  if (device.isFormer || device.users.length > 1) return undefined
  const pages = world.pagesOf(device)
  for (const page of pages) await page.leave()
  device.line.restore()
  const lobby = await world.openLobby(device)
  await scheduler.pass(2 * ROUND_MS)
  await lobby.leave()
  for (const page of pages) await world.reopen(page)
  return device.name
}

/** Returns another device of a person, which has their keys and is offline. */
export async function nextDeviceOf(world: World, { user }: Device, name: string): Promise<Device> {
  const device = new Device(`${user}-${name}`, world.server, [user])
  if (world.team) {
    const lobby = await world.openLobby(device)
    await lobby.attempt(() => lobby.keys.loaded)
    await world.team.unlock(lobby)
    await scheduler.pass(ROUND_MS)
    await lobby.leave()
  }
  device.line.cut()
  return device
}

/** Each page makes two edits, with at most a few milliseconds between all of them. */
export async function editAtOnce(world: World, pages: readonly Page[], step: Step): Promise<string[]> {
  const lines: string[] = []
  for (const [i, page] of [...pages, ...pages].entries()) {
    const line = await editInPage(wishes.insert)(world, page, { ...step, id: step.id + IDS_APART * (i + 1) })
    if (line) lines.push(line)
    const waitMs = choose([0, 0, 1, 3], step.choices[0] >> (2 * i))!
    if (waitMs > 0) await scheduler.pass(waitMs)
  }
  return lines
}
