/** Everything that a step can do. */
import { attach, editInPage, editOverHttp, revert, wishes } from './edits.ts'
import { choose, type Feature, type Step } from './history.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

interface Action {
  readonly weight: number
  readonly needs: readonly Feature[]
  /** A string that it returns goes into the log. */
  run(world: World, page: Page, step: Step): unknown
}

const PAGES_MAX = 6
const action = (weight: number, needs: readonly Feature[], run: Action['run']): Action => ({ weight, needs, run })
const pagesOf = ({ pages }: World, { device }: Page) => pages.filter((each) => each.device === device)

async function reload(world: World, page: Page): Promise<void> {
  await page.leave()
  await world.reopen(page)
}

export const actions: Readonly<Record<string, Action>> = {
  insert: action(30, [], editInPage(wishes.insert)),
  remove: action(10, ['removal'], editInPage(wishes.remove)),
  move: action(8, ['moves'], editInPage(wishes.move)),
  extend: action(8, ['wholeValues'], editInPage(wishes.extend)),
  replace: action(8, ['replacements'], editInPage(wishes.replace)),
  undo: action(14, ['undo'], revert('undo')),
  redo: action(4, ['undo'], revert('redo')),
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

  reload: action(3, [], reload),
  openTab: action(2, ['tabs'], async (world, { device }) => {
    if (world.pages.length < PAGES_MAX) world.pages.push(await world.open(device))
  }),
  closeTab: action(2, ['tabs'], async (world, page) => {
    if (pagesOf(world, page).length === 1) return
    await page.leave()
    world.pages = world.pages.filter((each) => each !== page)
  }),
  deploy: action(2, ['migration'], (world, page) => {
    world.hasMigration = true
    return reload(world, page)
  }),
  /** A new device, which starts offline. An encrypted document cannot be shared with it, since it has no keys yet. */
  join: action(2, ['turnover'], async (world, _, { id }) => {
    if (world.pages.length >= PAGES_MAX || world.features.has('encryption')) return
    const device = world.createDevice(`guest${id}`)
    await world.server.admit(device.name)
    device.line.cut()
    world.pages.push(await world.open(device))
  }),
  loseDevice: action(1, ['turnover'], (world, page) => {
    if (world.devices.length < 3) return
    page.device.line.cut()
    for (const each of pagesOf(world, page)) each.crash()
    for (const edit of world.ledger.editsOf(page.device.name)) edit.loseLocalCopy()
    world.pages = world.pages.filter(({ device }) => device !== page.device)
  }),
  crashPage: action(3, ['pageCrashes'], (world, page) => {
    page.crash()
    return world.reopen(page)
  }),
  cutPower: action(3, ['powerCuts'], async (world, page) => {
    const pages = pagesOf(world, page)
    for (const each of pages) each.crash()
    for (const edit of world.ledger.editsOf(page.device.name)) if (edit.local !== 'durable') edit.loseLocalCopy()
    page.device.localStorage.cutPower()
    for (const each of pages) await world.reopen(each)
  }),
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

  cut: action(5, ['outages'], (_, { device }) => device.line.cut()),
  stallUploads: action(2, ['outages'], (_, { device }) => device.line.up.close()),
  stallDownloads: action(2, ['outages'], (_, { device }) => device.line.down.close()),
  reconnect: action(6, [], (_, page) => {
    page.device.line.restore()
    return page.run(() => page.client.connectNow())
  }),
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
  backUp: action(1, ['restore'], (world) => world.backUp()),
  restore: action(2, ['restore'], (world) => world.restore()),
  togglePolicy: action(4, ['guarded'], ({ server }) => {
    server.isGuarding = !server.isGuarding
  }),
  revoke: action(2, ['revocation'], ({ server }, { device }, { choices }) =>
    server.grant(device.name, choose(['reader', undefined], choices[0])),
  ),
  grant: action(5, ['revocation'], ({ server }, { device }) => server.admit(device.name)),
  expire: action(2, ['expiry'], ({ server }, { device }) => {
    server.expired.add(device.name)
    device.line.cut()
    device.line.restore()
  }),
}

export function isAllowed(name: string, features: readonly Feature[]): boolean {
  const found = actions[name]
  if (found === undefined) throw new Error(`unknown action "${name}"`)
  return found.needs.every((feature) => features.includes(feature))
}
