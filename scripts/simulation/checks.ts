/** The end of a history: all faults stop, and the promises are checked. */

import { checkFiles } from './files.ts'
import type { Feature } from './history.ts'
import { checkFormerDevices } from './members.ts'
import { judge, Violation } from './oracle/judge.ts'
import { scheduler } from './runtime/scheduler.ts'
import { difference, linesOf, ROUND_MS, settle } from './settle.ts'
import { expectedLists } from './world/lists.ts'
import type { Page } from './world/page.ts'
import { MIGRATED } from './world/schema.ts'
import { OUTSIDER, type World } from './world/world.ts'

export async function check(world: World): Promise<void> {
  const witness = await settle(world)
  world.server.auditor.check(world.ledger)
  checkRefusals(world)
  judge(world.ledger, world.placesOf(witness.doc.root))
  checkMigration(world, witness)
  if (world.features.has('lists')) await checkLists(world)
  for (const checkAccess of [checkFiles, checkGrants, checkSecrecy, checkFormerDevices])
    await checkAccess(world, witness)
  await checkStorage(world, linesOf(world, witness))
}

/** A refusal excuses an edit, so it needs a reason. */
function checkRefusals({ backEnd, features, ledger }: World): void {
  const requireReason = (refusals: readonly string[], reasons: readonly Feature[]) => {
    if (refusals.length > 0 && !reasons.some((each) => features.has(each)))
      throw new Violation('refused', `${refusals}`)
  }
  const mayLackHold = backEnd.daysPassed > 30 || (features.has('compaction') && features.has('failingDisks'))
  const refusals = backEnd.refusals().filter((code) => !(mayLackHold && /SINCE_COMPACTED|CLIENT_UNRESOLVED/.test(code)))
  requireReason(refusals, ['restore', 'damage', 'recreation', 'migration'])
  requireReason(
    [...ledger.refusals],
    ['guarded', 'revocation', 'restore', 'damage', 'recreation', 'webrtc', 'migration'],
  )
}

function checkMigration({ hasMigration, features }: World, { doc }: Page): void {
  const text = doc.root.migration.toString()
  // A document that a page with the migration has created does not need it.
  if (text === '' && features.has('jointCreation')) return
  if (text !== (hasMigration ? MIGRATED : '')) throw new Violation('migration', `it wrote "${text}"`)
}

async function checkLists({ pages, server }: World): Promise<void> {
  for (const { device, lists } of pages) {
    const expected = JSON.stringify(await expectedLists(server, device.user))
    const shown = JSON.stringify(lists.map(({ items }) => items))
    if (shown !== expected) throw new Violation('list', `${device.user} lists ${shown}, expected ${expected}`)
  }
}

/** A document that is created anew inherits no grants. Its creator owns it. */
async function checkGrants({ server, operator }: World): Promise<void> {
  if (server.auditor.anew === undefined) return
  const { creator, grantedSince } = server.auditor.anew
  const isExpected = (user: string) => grantedSince.has(user) || user === creator
  const others = (await operator.grantees()).filter((user) => !isExpected(user))
  if (others.length > 0) throw new Violation('unauthorized', `the new document grants roles to ${others}`)
}

async function checkSecrecy(world: World): Promise<void> {
  if (world.features.has('encryption')) {
    if (world.server.hasSeenMark) throw new Violation('leaked', 'the server has seen plain text')
    return
  }
  const outsider = await world.open(world.createDevice(OUTSIDER))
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
    await page
      .run(({ ready }) => ready)
      .catch((error: Error) => {
        throw new Violation('unstored', `${device.name} cannot load its copy: ${error.message}`)
      })
    const [first] = difference(world, page, expected)
    if (first !== undefined) throw new Violation('unstored', first)
    if (page.doc.status.refused > 0) throw new Violation('unstored', `discarded edits of ${device.name} are back`)
    page.crash()
  }
}
