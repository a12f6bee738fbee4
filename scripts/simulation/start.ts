/** The beginning of a history: the document, its people and their first pages. */
import { scheduler } from './runtime/scheduler.ts'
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
  await (features.has('jointCreation') ? beginOffline(world, devices) : beginAsOwner(world, devices))
  if (features.has('tabs')) world.pages.push(await world.open(world.shared))
  const isReady = ({ isEditable, doc }: Page) =>
    isEditable && (features.has('jointCreation') || doc.status.connection === 'live')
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
  const page = world.pages[0]!
  await page.run(({ ready }) => ready)
  const edit = world.ledger.begin('seed', 'durable')
  for (const place of world.placesOf(page.doc.root)) world.ledger.intend(edit, { ...place, marks: [] }, place.marks)
}

async function beginAsOwner(world: World, devices: readonly Device[]): Promise<void> {
  const { features, operator, ledger } = world
  const page = await world.open(world.owner)
  await page.run(async (doc) => {
    await doc.loaded
    doc.change((root) => (features.has('seed') ? root.json.set(['isCreated'], true) : fill(root, features)))
    const edit = page.edited()
    for (const place of world.placesOf(doc.root)) ledger.intend(edit, { ...place, marks: [] }, place.marks)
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
