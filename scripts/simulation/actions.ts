/** Everything that a step can do. */
import { passDays } from './absences.ts'
import { damageDevice, damageServer, damageSyncedServer } from './damage.ts'
import { editInPage, editOverHttp, purge, revert, wishes } from './edits.ts'
import { attach, damageFiles } from './files.ts'
import { forkKeyLog } from './fork.ts'
import { choose, type Feature, type Step } from './history.ts'
import {
  addDevice,
  demote,
  expel,
  join,
  loseDevice,
  PAGES_MAX,
  removeDevice,
  repeatRemovals,
  replaceCode,
  signOut,
} from './members.ts'
import { scheduler } from './runtime/scheduler.ts'
import { beginOnNewDevice, visitLobby } from './seeds.ts'
import { shareTicket, TICKETS, writeTicket } from './world/lists.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

interface Action {
  readonly weight: number
  readonly needs: readonly Feature[]
  /** A string that it returns goes into the log. */
  run(world: World, page: Page, step: Step): unknown
}

const CLOSE_MS = 50
const action = (weight: number, needs: readonly Feature[], run: Action['run']): Action => ({ weight, needs, run })

export const actions: Readonly<Record<string, Action>> = {
  insert: action(30, [], editInPage(wishes.insert)),
  remove: action(10, ['removal'], editInPage(wishes.remove)),
  move: action(8, ['moves'], editInPage(wishes.move)),
  extend: action(8, ['wholeValues'], editInPage(wishes.extend)),
  replace: action(8, ['replacements'], editInPage(wishes.replace)),
  undo: action(14, ['undo'], revert('undo')),
  redo: action(4, ['undo'], revert('redo')),
  purge: action(12, ['purges'], purge),
  attach: action(3, ['files'], attach),
  save: action(2, [], (_, page) => page.start((doc) => doc.saved())),
  flush: action(2, [], (_, page) => page.start((doc) => doc.durable())),
  decide: action(4, [], ({ pages }, _, { choices }) => {
    const page = choose(
      pages.filter(({ doc }) => doc.status.refused > 0),
      choices[0],
    )
    return choices[1] % 3 === 0
      ? page?.start(({ refused }) => refused.retry())
      : page?.discard(choose(['all', undefined] as const, choices[2]))
  }),

  httpInsert: action(14, ['http'], editOverHttp(wishes.insert)),
  httpRemove: action(6, ['http', 'removal'], editOverHttp(wishes.remove)),
  httpExtend: action(5, ['http', 'wholeValues'], editOverHttp(wishes.extend)),
  httpReplace: action(5, ['http', 'replacements'], editOverHttp(wishes.replace)),
  httpRead: action(4, ['http'], ({ backEnd }) => backEnd.startReading()),
  httpRestart: action(1, ['http'], ({ backEnd }) => backEnd.restart()),
  httpCut: action(2, ['http', 'outages'], ({ backEnd }) => backEnd.line.cut()),
  httpStall: action(1, ['http', 'outages'], ({ backEnd }) => backEnd.line.down.close()),

  reload: action(3, [], (world, page) => world.reload(page)),
  closeClient: action(2, [], async (world, page) => {
    await page.start(() => page.client.close())
    await scheduler.pass(CLOSE_MS)
    await world.reload(page)
  }),
  signIn: action(6, ['signIns'], async (world, _, { choices }) => {
    const { shared } = world
    await shared.signIn(shared.users.find((user) => user !== shared.user)!)
    if (choices[1] % 4 > 0) shared.line.restore()
    for (const page of world.pagesOf(shared)) await page.run(() => page.client.connectNow())
    return shared.user
  }),
  openTab: action(2, ['tabs'], async (world, { device }) => {
    if (world.pages.length < PAGES_MAX) world.pages.push(await world.open(device))
  }),
  closeTab: action(2, ['tabs'], async (world, page) => {
    if (world.pagesOf(page.device).length === 1) return
    await page.leave()
    world.pages = world.pages.filter((each) => each !== page)
  }),
  deploy: action(5, ['migration'], (world, page) => {
    world.hasMigration = true
    return world.reload(page)
  }),
  beginOnNewDevice: action(4, ['changedSeed'], beginOnNewDevice),
  visitLobby: action(1, ['changedSeed'], visitLobby),
  join: action(2, ['turnover'], join),
  loseDevice: action(1, ['turnover'], loseDevice),
  crashPage: action(3, ['pageCrashes'], (world, page) => {
    page.crash()
    return world.reopen(page)
  }),
  cutPower: action(3, ['powerCuts'], async (world, page) => {
    const pages = world.pagesOf(page.device)
    for (const each of pages) each.crash()
    for (const edit of world.ledger.editsOf(page.device.name)) if (edit.local !== 'durable') edit.loseLocalCopy()
    page.device.localStorage.cutPower()
    for (const each of pages) await world.reopen(each)
  }),
  damageDevice: action(2, ['deviceDamage'], damageDevice),
  damageFiles: action(2, ['files', 'deviceDamage'], damageFiles),
  breakDisk: action(2, ['failingDisks'], (_, { device }, { choices }) => {
    device.disk.condition = choose(['flaky', 'flaky', 'full'] as const, choices[0])!
  }),
  stallDisk: action(1, ['failingDisks'], (_, { device }) => device.disk.writes.close()),
  repairDisk: action(1, ['failingDisks'], (_, { device }) => device.repairStorage()),
  fillLocalStorage: action(1, ['failingDisks'], (_, { device }) => {
    device.localStorage.isFull = true
  }),
  setClock: action(2, ['clocks'], (_, { device }, { choices }) => {
    device.clock.skewMs = choose([-3_600_000, 0, 30_000, 3_600_000], choices[0])!
  }),
  setServerClock: action(2, ['serverClock'], ({ server }, _, { choices }) => {
    server.clock.skewMs = choose([-3_600_000, 0, 0, 3_600_000], choices[0])!
  }),

  cut: action(5, ['outages'], (_, { device }) => device.line.cut()),
  stallUploads: action(2, ['outages'], (_, { device }) => device.line.up.close()),
  stallDownloads: action(2, ['outages'], (_, { device }) => device.line.down.close()),
  reconnect: action(6, [], (_, page) => {
    page.device.line.restore()
    return page.run(() => page.client.connectNow())
  }),
  passDays: action(1, ['absences'], passDays),
  cutPeers: action(1, ['webrtc'], ({ network }) => network.cut()),
  stallPeers: action(1, ['webrtc'], ({ network }) => network.hold()),
  heal: action(4, [], (world) => world.heal()),

  stallServer: action(2, ['serverCrashes'], ({ server }) => server.disk.writes.close()),
  crashServer: action(2, ['serverCrashes'], ({ server }) => server.crash()),
  resumeServer: action(4, ['serverCrashes'], ({ server }) => server.resume()),
  breakServerDisk: action(1, ['failingDisks'], ({ server }) => {
    server.disk.condition = 'flaky'
  }),
  evict: action(4, ['parking'], ({ server }) => server.evict()),
  backUp: action(1, ['restore'], ({ operator, backEnd }) => operator.backUp(backEnd.client.status.pending === 0)),
  restore: action(2, ['restore'], ({ operator, features }, _, { choices }) =>
    // HTTP requests name versions by number, and a number can be reused before any client has shown a later one.
    operator.restore(features.has('http') ? 'new id' : choose(['new id', 'same id'] as const, choices[1])!),
  ),
  readmit: action(3, ['restore'], async ({ operator, users }) => {
    for (const user of users) await operator.admit(user)
  }),
  damageServer: action(3, ['damage'], damageServer),
  damageSyncedServer: action(1, ['damage'], damageSyncedServer),
  recreate: action(1, ['recreation'], ({ operator, users }) => operator.recreate(users)),
  writeTicket: action(10, ['lists'], ({ server }, _, { choices }) =>
    writeTicket(server, choose(TICKETS, choices[0])!, choices[1] % 5),
  ),
  shareTicket: action(8, ['lists'], ({ server }, { device }, { choices }) =>
    shareTicket(
      server,
      choose(TICKETS, choices[0])!,
      device.user,
      choose(['reader', 'reader', undefined] as const, choices[1]),
    ),
  ),
  togglePolicy: action(4, ['guarded'], ({ server }) => {
    server.isGuarding = !server.isGuarding
  }),
  revoke: action(2, ['revocation'], ({ operator }, { device }, { choices }) =>
    operator.revoke(device.user, choose(['reader', undefined] as const, choices[0])),
  ),
  grant: action(5, ['revocation'], ({ operator }, { device }) => operator.admit(device.user)),
  endTickets: action(2, ['endedTickets'], async ({ server }) => {
    const { store } = server.disk.contents
    for (const { name } of await store.values('own/tickets/secret/')) await store.setValue(name, undefined)
  }),
  expire: action(2, ['expiry'], ({ server }, { device }) => {
    server.expired.add(device.user)
    device.line.cut()
    device.line.restore()
  }),

  attend: action(8, ['encryption'], async ({ team }, page) => void (await team!.attend(page))),
  addDevice: action(4, ['encryption', 'turnover'], addDevice),
  removeDevice: action(3, ['encryption', 'turnover'], removeDevice),
  signOut: action(1, ['encryption', 'turnover'], signOut),
  replaceCode: action(2, ['encryption', 'turnover'], replaceCode),
  expel: action(1, ['encryption', 'turnover'], expel),
  repeatRemovals: action(2, ['encryption', 'turnover', 'restore'], repeatRemovals),
  demote: action(2, ['encryption', 'revocation'], demote),
  forkKeyLog: action(2, ['encryption', 'revocation', 'restore'], forkKeyLog),
}

export function isAllowed(name: string, features: readonly Feature[]): boolean {
  const found = actions[name]
  if (found === undefined) throw new Error(`unknown action "${name}"`)
  return found.needs.every((feature) => features.includes(feature))
}
