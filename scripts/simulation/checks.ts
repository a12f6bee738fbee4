/** The end of a history: all faults stop, and the promises are checked. */

import type { Feature } from './history.ts'
import { judge, Violation } from './oracle/judge.ts'
import { format } from './oracle/place.ts'
import { scheduler } from './runtime/scheduler.ts'
import type { Page } from './world/page.ts'
import { MIGRATED } from './world/schema.ts'
import type { World } from './world/world.ts'

const ROUND_MS = 2_000
const ROUNDS_MAX = 120

export async function check(world: World, tolerated: readonly string[]): Promise<void> {
  await world.heal()
  if (world.features.has('revocation') || world.features.has('restore')) {
    for (const { name } of world.devices) await world.server.admit(name)
  }
  const witness = await world.open(world.owner)
  world.pages.push(witness)
  await settle(world, witness)
  checkRefusals(world)
  judge(world.ledger, world.placesOf(witness.doc.root), tolerated)
  checkMigration(world, witness)
  await checkFiles(world, witness)
  await checkSecrecy(world)
  await checkStorage(world, linesOf(world, witness))
}

const linesOf = (world: World, { doc }: Page) => world.placesOf(doc.root).map(format)

function difference(world: World, page: Page, expected: readonly string[]): string[] {
  const lines = linesOf(world, page)
  const index = expected.findIndex((line, i) => line !== lines[i])
  return index < 0 ? [] : [`${page.device.name} has ${lines[index]}, expected ${expected[index]}`]
}

/** Discards refused edits until nothing is pending and all pages agree, twice in a row. */
async function settle(world: World, witness: Page): Promise<void> {
  const { pages, backEnd } = world
  const isIdle = ({ doc: { status, isReady } }: Page) =>
    isReady && status.connection === 'live' && status.pending + status.refused === 0 && !status.needsMigration
  const obstacle = () => {
    if (!pages.every(isIdle) || backEnd.client.status.pending > 0) return new Violation('pending', world.describe())
    const expected = linesOf(world, witness)
    const [first] = pages.flatMap((page) => difference(world, page, expected))
    return first === undefined ? undefined : new Violation('diverged', first)
  }
  for (let round = 0, quiet = 0; quiet < 2; round += 1) {
    await scheduler.pass(ROUND_MS)
    const found = obstacle()
    if (found !== undefined && round >= ROUNDS_MAX) throw found
    quiet = found === undefined ? quiet + 1 : 0
    await pages.find(({ doc }) => doc.status.refused > 0)?.discard()
    // A server closes a document whose lost changes may have included a revocation.
    const shutOut = world.features.has('restore') ? pages.filter(({ doc }) => !doc.access.mayWrite()) : []
    for (const { device } of shutOut) await world.server.admit(device.name)
  }
}

/** A refusal excuses an edit, so it needs a reason. */
function checkRefusals({ backEnd, features, ledger }: World): void {
  const requireReason = (refusals: readonly string[], reasons: readonly Feature[]) => {
    if (refusals.length > 0 && !reasons.some((each) => features.has(each)))
      throw new Violation('refused', `${refusals}`)
  }
  requireReason(backEnd.refusals(), ['compaction', 'restore', 'migration'])
  requireReason([...ledger.refusals], ['guarded', 'revocation', 'clocks', 'restore', 'webrtc', 'relay'])
}

function checkMigration({ hasMigration }: World, { doc }: Page): void {
  const text = doc.root.migration.toString()
  if (text !== (hasMigration ? MIGRATED : '')) throw new Violation('migration', `it wrote "${text}"`)
}

async function checkFiles({ ledger, pages }: World, witness: Page): Promise<void> {
  for (const file of witness.doc.root.files) {
    const author = pages.find(({ device }) => device.name === ledger.intentions.get(file.name)?.edit.author)
    if (author === undefined) continue
    await author.run(() => author.files().uploads.retry())
    await author.run(() => author.files().saved())
    const content = await witness.run(async (doc) => (await witness.files().read(doc, file)).text())
    if (content !== `${file.name} `) throw new Violation('file', `${file.name} contains "${content}"`)
  }
}

async function checkSecrecy(world: World): Promise<void> {
  if (world.features.has('encryption')) {
    if (world.server.hasSeenMark) throw new Violation('leaked', 'the server has seen plain text')
    return
  }
  const outsider = await world.open(world.createDevice('outsider'))
  await scheduler.pass(ROUND_MS)
  if (/mark\d/.test(JSON.stringify(outsider.doc))) throw new Violation('leaked', 'an outsider reads the document')
  outsider.crash()
}

/** Every device shows the same after a reload without a network. */
async function checkStorage(world: World, expected: readonly string[]): Promise<void> {
  const storing = world.pages.filter(({ client }) => client.status.storage.durable)
  for (const page of world.pages) {
    page.device.line.cut()
    await page.leave()
  }
  for (const device of new Set(storing.map((page) => page.device))) {
    const page = await world.open(device)
    await page.run(({ ready }) => ready)
    const [first] = difference(world, page, expected)
    if (first !== undefined) throw new Violation('unstored', first)
    if (page.doc.status.refused > 0) throw new Violation('unstored', `discarded edits of ${device.name} are back`)
    page.crash()
  }
}
