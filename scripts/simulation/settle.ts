/** Ends all faults, and does what the manual asks of users and operators until the replicas agree. */
import { Violation } from './oracle/judge.ts'
import { format } from './oracle/place.ts'
import { scheduler } from './runtime/scheduler.ts'
import type { Page } from './world/page.ts'
import { DOCUMENT } from './world/schema.ts'
import type { World } from './world/world.ts'

export const ROUND_MS = 2_000
const ROUNDS_MAX = 120
/** Until this round, only devices may repair damage. */
const REPAIR_ROUND = 20
/** By this round, all members have sent what they have. */
const REJECTION_ROUND = 5

export const linesOf = (world: World, { doc }: Page) => world.placesOf(doc.root).map(format)

export function difference(world: World, page: Page, expected: readonly string[]): string[] {
  const lines = linesOf(world, page)
  const index = expected.findIndex((line, i) => line !== lines[i])
  return index < 0 ? [] : [`${page.device.name} has ${lines[index]}, expected ${expected[index]}`]
}

/** Returns a page of the owner, who has been away. */
export async function settle(world: World): Promise<Page> {
  const { features, operator, shared } = world
  await world.heal()
  await dismissFormerDevices(world)
  if (features.has('revocation')) for (const user of world.users) await operator.admit(user)
  for (const page of world.pages) if (isOfOldRelease(world, page)) await world.reload(page)
  const witness = await world.open(world.owner)
  world.pages.push(witness)
  // Unsent edits wait for their user to return.
  for (const user of world.takesTurns ? shared.users : []) {
    await world.switchUser(user)
    await world.heal()
    await converge(world, witness)
  }
  await converge(world, witness)
  if (await findsDamage(world)) await converge(world, witness)
  return witness
}

/** A server that has the document in memory notices a damaged head only when a file is read. Repairs begin then. */
async function findsDamage({ features, attachments: [first], server }: World): Promise<boolean> {
  if (!features.has('damage') || first === undefined) return false
  const path = `docs/${DOCUMENT}/files/${first.file.hash}`
  const answer = await server.call('GET', path, { accepted: [503], tolerated: [403, 404] })
  return answer?.includes('STORE_DAMAGED') === true
}

/** Removed devices get a last chance to send their edits. */
async function dismissFormerDevices(world: World): Promise<void> {
  const former = world.pages.filter(({ device }) => device.isFormer)
  for (const { device } of former) device.line.restore()
  if (former.length > 0) await scheduler.pass(2 * ROUND_MS)
  for (const page of former) page.crash()
  world.pages = world.currentPages
}

const isOfOldRelease = ({ hasMigration }: World, { options }: Page) => hasMigration && !options.schema.migrations

const refusalOf = ({ doc }: Page) => (doc.status.lastError?.cause as { code?: string } | undefined)?.code

/** A page whose subscription is refused shows the role that it had before. */
const isOwner = (page: Page) =>
  page.doc.access.role === 'owner' &&
  !(page.doc.status.connection === 'refused' && refusalOf(page) === 'missing_dependencies')

/** A page whose storage does not open reports that, and accepts no edits. */
const hasFailedToOpen = ({ doc, client }: Page) =>
  !doc.isReady && !client.status.storage.durable && /^CLIENT_STORAGE(_FULL)?$/.test(doc.status.lastError?.code ?? '')

export function isIdle(page: Page): boolean {
  const { status, isReady } = page.doc
  const isBehind = refusalOf(page) === 'missing_dependencies'
  const hasWork = status.pending + status.refused > 0 || status.needsMigration || isBehind
  return isReady && status.connection === 'live' && !hasWork
}

function obstacleIn(world: World, witness: Page): Violation | undefined {
  const { pages, backEnd } = world
  if (!pages.every(isIdle) || backEnd.client.status.pending > 0) return new Violation('pending', world.describe())
  const expected = linesOf(world, witness)
  const [first] = pages.flatMap((page) => difference(world, page, expected))
  return first === undefined ? undefined : new Violation('diverged', `${first}\n${world.describe()}`)
}

/** Discards refused edits until nothing is pending and all pages agree, twice in a row. */
async function converge(world: World, witness: Page): Promise<void> {
  const { pages, operator, server } = world
  for (let round = 0, quiet = 0; quiet < 2; round += 1) {
    await scheduler.pass(ROUND_MS)
    let isAttending = false
    for (const page of pages) if (await world.team?.attend(page)) isAttending = true
    const found = isAttending ? new Violation('pending', world.describe()) : obstacleIn(world, witness)
    if (found !== undefined && round >= ROUNDS_MAX) throw found
    quiet = found === undefined ? quiet + 1 : 0
    await pages.find(({ doc }) => doc.status.refused > 0)?.discard()
    if (round >= REJECTION_ROUND && !isAttending) await world.team?.clearRejected(witness)
    if (round >= REJECTION_ROUND) for (const page of pages) await world.team?.leaveDeadBranch(page, witness)
    if (round === REPAIR_ROUND && world.features.has('damage')) await server.acceptLoss()
    for (const page of pages) if (refusalOf(page) === 'deleted' || hasFailedToOpen(page)) await world.reload(page)
    checkOwners(world)
    // A server closes a document whose lost changes may have included a revocation, and takes them only from owners.
    const waiting = pages.filter((page) => operator.expectsLosses && !isOwner(page) && !isIdle(page))
    for (const { device } of waiting) await operator.grant(device.user, 'owner')
  }
  for (const page of world.features.has('files') ? pages : []) {
    // Retrying the others would move them to a document that has replaced theirs.
    for (const { hash } of page.doc.root.files) await page.run(() => page.files().uploads.retry(hash))
    await scheduler.pass(ROUND_MS)
  }
}

/** Creating a document makes an owner, but bringing it back does not. */
function checkOwners({ features, pages, operator, server }: World): void {
  if (features.has('jointCreation') || server.auditor.anew) return
  for (const { doc, device } of pages) {
    const { known, connection } = doc.status
    if (
      known &&
      connection === 'live' &&
      doc.access.role === 'owner' &&
      !device.users.some((user) => operator.owners.has(user))
    )
      throw new Violation('unauthorized', `${device.user} has become an owner`)
  }
}
