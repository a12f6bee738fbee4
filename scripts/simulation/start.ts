/** The beginning of a history: the document, its people and their first pages. */
import { choose } from './history.ts'
import { scheduler } from './runtime/scheduler.ts'
import { editAtOnce, nextDeviceOf } from './seeds.ts'
import { ROUND_MS } from './settle.ts'
import type { Device } from './world/device.ts'
import type { Page } from './world/page.ts'
import { DOCUMENT, fill } from './world/schema.ts'
import { OUTSIDER, type World } from './world/world.ts'

export async function start(world: World): Promise<void> {
  const { features, operator, owner, backEnd } = world
  const devices = [world.shared, world.createDevice('ben'), world.createDevice('cleo')]
  await world.server.resume()
  await backEnd.restart()
  if (features.has('rules'))
    for (const user of [owner, ...devices].flatMap(({ users }) => users)) await operator.enrol(user)
  if (features.has('restore')) await operator.backUp()
  // Only a document that exists can be shared with keys, so an encrypted one is begun by the devices of one person.
  const isOffline = features.has('jointCreation') && !features.has('encryption')
  await (isOffline ? beginOffline(world, devices) : beginAsOwner(world, devices))
  if (features.has('tabs')) world.pages.push(await world.open(world.shared))
  const isReady = ({ isEditable, doc }: Page) => isEditable && (isOffline || doc.status.connection === 'live')
  await scheduler.until(
    () => world.pages.every(isReady),
    () => world.describe(),
  )
  await scheduler.pass(500)
}

/** Every device begins with the seed, and whoever connects first creates the document. */
async function beginOffline(world: World, devices: readonly Device[]): Promise<void> {
  for (const device of devices) {
    device.line.cut()
    world.pages.push(await world.open(device))
  }
  await noteSeed(world, world.pages[0]!)
}

/** Two devices of the owner edit offline, and connect at about the same time. */
async function beginOnTwoDevices(world: World, first: Page): Promise<void> {
  const { random } = scheduler
  await noteSeed(world, first)
  world.pages.push(first)
  const second = await world.open(await nextDeviceOf(world, world.owner, 'second'))
  world.pages = []
  first.device.line.cut()
  await second.run(({ ready }) => ready)
  const choices = [random.below(1_000), random.below(1_000), 0] as const
  await editAtOnce(world, [first, second], { id: 400, action: 'insert', page: 0, choices, waitMs: 0 })
  for (const page of random.shuffle([first, second])) {
    page.device.line.restore()
    await page.run(() => page.client.connectNow())
    await scheduler.pass(choose([0, 30, ROUND_MS], random.below(3))!)
  }
  await second.run((doc) => doc.saved())
  await scheduler.pass(ROUND_MS)
  await second.leave()
}

async function noteSeed(world: World, page: Page): Promise<void> {
  await page.run(({ ready }) => ready)
  const edit = world.ledger.begin('seed', 'durable')
  for (const place of world.placesOf(page.doc.root)) world.ledger.intend(edit, { ...place, marks: [] }, place.marks)
}

async function beginAsOwner(world: World, devices: readonly Device[]): Promise<void> {
  const { features, operator, ledger } = world
  const page = await world.open(world.owner)
  if (features.has('jointCreation')) await beginOnTwoDevices(world, page)
  const isEmpty = !features.has('jointCreation')
  await page.run(async (doc) => {
    await doc.loaded
    doc.change((root) => (features.has('seed') ? root.json.set(['isCreated'], true) : fill(root, features)))
    const edit = page.edited()
    for (const place of isEmpty ? world.placesOf(doc.root) : [])
      ledger.intend(edit, { ...place, marks: [] }, place.marks)
    await doc.saved()
    edit.isSaved = true
  })
  await operator.grant(world.owner.user, 'owner')
  for (const device of devices) await invite(world, page, device)
  if (features.has('restore') && !features.has('earlyBackup')) {
    await operator.grant(OUTSIDER, 'reader')
    await operator.backUp()
    await world.server.call('DELETE', `docs/${DOCUMENT}/access/user:${OUTSIDER}`)
  }
  await scheduler.pass(100)
  await page.run(() => page.client.close())
  page.crash()
  if (features.has('http')) await world.backEnd.run((client) => client.get(DOCUMENT))
}

async function invite(world: World, by: Page, device: Device): Promise<void> {
  for (const user of device.users.toReversed()) {
    if (world.features.has('encryption')) {
      // A user has keys only after a first visit.
      await device.signIn(user)
      device.line.restore()
      const visit = await world.open(device)
      await scheduler.pass(2_000)
      const role = world.operator.roleOf(user)!
      if (role === 'owner') world.operator.owners.add(user)
      await by.run(() => by.sharing.share(`user:${user}`, { role }))
      await visit.leave()
    } else if (!world.features.has('rules')) await world.operator.admit(user)
  }
  world.pages.push(await world.open(device))
}
