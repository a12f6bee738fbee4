/** The step in which a restore forks the key log of an encrypted document. */
import { choose, type Step } from './history.ts'
import { Violation } from './oracle/judge.ts'
import { scheduler } from './runtime/scheduler.ts'
import { ROUND_MS } from './settle.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

/** One owner changes a role, the server loses that, and a second owner changes it again. */
export async function forkKeyLog(world: World, { device: { user } }: Page, { choices }: Step) {
  const { operator, team } = world
  await catchUp(world)
  const owners = world.currentPages.filter((page) => page.device.user !== user && isOwner(page))
  const first = choose(owners, choices[0])
  const second = owners.find(({ device }) => device !== first?.device)
  if (!first || !second) return undefined
  const roles = ['reader', undefined] as const
  const changeRole = async (owner: Page, choice: number) => {
    for (const { line } of world.devices) line.cut()
    owner.device.line.restore()
    await owner.run(() => owner.client.connectNow())
    await scheduler.pass(ROUND_MS)
    operator.intendRevocation(user, choose(roles, choice))
    await team!.attend(owner)
    owner.device.line.cut()
  }
  await operator.backUp()
  await changeRole(first, choices[1])
  await operator.restore('new id')
  await changeRole(second, choices[2])
  await catchUp(world)
  // The server closes a document whose lost changes may have included a revocation.
  for (const { device } of [first, second]) await operator.admit(device.user)
  await catchUp(world)
  return resolveTogether(world, [first, second])
}

const isOwner = ({ doc }: Page) => doc.access.role === 'owner'

async function catchUp(world: World): Promise<void> {
  await world.heal()
  await scheduler.pass(ROUND_MS)
}

/**
 * One call ends the fork for an owner of both branches. That device never follows somebody whom its branch has demoted,
 * so this person may have to call a second time.
 */
async function resolveTogether({ team }: World, pages: readonly Page[]) {
  if ((await forkedAmong(pages)).length < pages.length) return undefined
  const owners = await ownersOfAllBranches(pages)
  if (!(await team!.resolveTogether(pages)) || owners.length === 0) return undefined
  await requireResolved(owners)
  const demoted = await forkedAmong(pages)
  if (demoted.length === 0) return 'which both resolve at once'
  await team!.resolveTogether(demoted)
  await requireResolved(pages)
  return 'which a demoted owner resolves twice'
}

async function requireResolved(pages: readonly Page[]): Promise<void> {
  await scheduler.pass(ROUND_MS)
  const [again] = await forkedAmong(pages)
  if (again) throw new Violation('diverged', `the key log of ${again.device.name} is forked after resolveFork()`)
}

async function forkedAmong(pages: readonly Page[]): Promise<Page[]> {
  const found: Page[] = []
  for (const page of pages) if ((await page.run(() => page.sharing.status.state)) === 'forked') found.push(page)
  return found
}

async function ownersOfAllBranches(pages: readonly Page[]): Promise<readonly Page[]> {
  let owners = pages
  for (const page of pages) {
    const { members } = await page.run(() => page.sharing.status)
    const isListed = (user: string) => members.some(({ who, role }) => who === `user:${user}` && role === 'owner')
    owners = owners.filter(({ device }) => isListed(device.user))
  }
  return owners
}
