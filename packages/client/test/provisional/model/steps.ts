/** The edits and faults of a history. */
import { markOf, type Page, type Root } from './page.ts'
import { runUntil, turns } from './time.ts'
import type { World } from './world.ts'

type Step = (world: World, page: Page) => unknown

/** `at` picks an index up to the given one. */
function editing(write: (root: Root, mark: string, at: (max: number) => number) => void): Step {
  return ({ edits, random }, page) => {
    const [mark, place] = [markOf(edits.length), random.below(1_000)]
    if (page.doc.access.role !== 'writer') return
    edits.push(page.edit(mark, (root) => write(root, mark, (max) => place % (max + 1))))
  }
}

const type = editing(({ body }, mark, at) => body.insert(at(body.length), mark))

function reconnect({ device, client }: Page): void {
  device.line.restore()
  client.connectNow()
}

async function heal({ server, network, pages }: World): Promise<void> {
  await server.resume()
  network.release()
  for (const page of pages) reconnect(page)
  await turns(20)
}

const addCard = editing(({ cards }, name) => cards.create({ name }))
const annotate = editing(({ cards }, mark) => (cards.at(-1) ?? cards.create()).notes.insert(0, mark))
const ban = editing(({ banned }, mark) => banned.insert(0, mark))
const reload: Step = (_, page) => page.close().then(() => page.open())
const revoke: Step = (world, { device }) => world.grant(device.name, world.pick(['reader', undefined]))
const cutLine: Step = (_, { device }) => device.line.cut()
const wait: Step = () => turns(100)

/** Lets another device edit behind and inside the changes of `page`, and returns its page. */
async function buildOn(world: World, page: Page): Promise<Page> {
  const other = world.pick(world.pages.filter(({ device }) => device !== page.device))
  for (const edit of [type, addCard]) edit(world, page)
  await turns(8)
  for (const edit of [type, annotate]) edit(world, other)
  await turns(8)
  return other
}

async function relayUnflushed(world: World, page: Page): Promise<Page> {
  await heal(world)
  world.server.stall()
  return buildOn(world, page)
}

async function crashBeforeFlush(world: World, page: Page): Promise<void> {
  await relayUnflushed(world, page)
  await world.server.crash()
  await world.pick([cutLine, revoke, leave, type])(world, page)
}

async function shutOut(world: World, page: Page): Promise<void> {
  await world.grant(page.device.name, undefined)
  reconnect(page)
  await turns(20)
  await world.grant(page.device.name, 'writer')
}

/** The server stores edits behind relayed changes, but their author does not learn of it. */
async function loseAcknowledgement(world: World, page: Page): Promise<void> {
  const other = await relayUnflushed(world, page)
  cutLine(world, other)
  await world.server.resume()
  await world.pick([reload, shutOut, shutOut])(world, other)
  reconnect(other)
}

/** Changes reach other pages directly, and the server late or never. */
async function strand(world: World, page: Page): Promise<void> {
  await heal(world)
  await world.server.crash()
  world.pick([ban, type])(world, page)
  await buildOn(world, page)
  await world.pick([cutLine, cutLine, revoke, leave, heal])(world, page)
  await world.server.resume()
  await turns(world.pick([0, 80, 160]))
}

async function leave(world: World, page: Page): Promise<void> {
  const { device } = page
  if (world.pages.length < 4) return
  type(world, page)
  device.line.cut()
  await turns(3)
  device.hasLeft = true
  for (const each of world.pages) if (each.device === device) await each.close()
  world.pages = world.pages.filter((each) => each.device !== device)
}

const steps: Record<string, readonly [weight: number, Step]> = {
  type: [24, type],
  item: [
    10,
    editing(({ items, count }, mark, at) => {
      items.insert(at(items.length), mark)
      count.increment()
    }),
  ],
  addCard: [4, addCard],
  annotate: [6, annotate],
  ban: [1, ban],
  gated: [2, editing(({ gated }, mark) => gated.insert(0, mark))],
  gate: [2, (world) => Object.assign(world, { isGateOpen: !world.isGateOpen })],
  decide: [
    8,
    async (world) => {
      const decision = world.pick(['retry', 'all', undefined, undefined])
      const page = world.pages.findLast(({ doc }) => doc.status.refused > 0)
      if (decision === 'retry') void page?.observe(page.doc.refused.retry())
      else await page?.discard(decision)
    },
  ],
  revoke: [1, revoke],
  grant: [
    4,
    (world, page) => {
      const { device } = world.pages.find(({ doc }) => doc.access.role !== 'writer') ?? page
      return world.grant(device.name, 'writer')
    },
  ],
  stall: [2, ({ server }) => server.stall()],
  crash: [3, crashBeforeFlush],
  loseAcknowledgement: [4, loseAcknowledgement],
  strand: [3, strand],
  cutLine: [4, cutLine],
  stallLine: [2, (_, { device }) => device.line.stall()],
  reconnect: [4, (_, page) => reconnect(page)],
  resume: [5, ({ server }) => server.resume()],
  cutLinks: [1, ({ network }) => network.cut()],
  stallLinks: [2, ({ network }) => network.hold()],
  heal: [2, heal],
  reload: [5, reload],
  leave: [1, leave],
  clock: [2, (world, { device }) => Object.assign(device, { skewMs: world.pick([-3_600_000, 30_000, 3_600_000]) })],
  wait: [2, wait],
}
const weighted = Object.values(steps).flatMap(([weight, step]) => Array<Step>(weight).fill(step))

export async function play(world: World, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await world.pick(weighted)(world, world.pick(world.pages))
    await turns(world.pick([0, 1, 2, 4, 12]))
  }
}

/** Ends all faults, and discards refused edits until every page shows the same as `witness`. */
export async function settle(world: World, witness: Pick<Page['doc'], 'snapshot' | 'toJSON'>): Promise<void> {
  const { pages } = world
  for (const { device } of pages) await world.grant(device.name, 'writer')
  await heal(world)
  const isIdle = ({ doc: { status } }: Page) => status.connection === 'live' && status.pending + status.refused === 0
  const isEqual = ({ doc }: Page) => Buffer.compare(doc.snapshot(), witness.snapshot()) === 0
  await runUntil(
    async () => {
      await turns(8)
      await pages.find(({ doc }) => doc.status.refused > 0)?.discard()
      return pages.every(isIdle) && pages.every(isEqual)
    },
    () =>
      [witness, ...pages.map(({ device, doc }) => [device.name, doc.status, doc])]
        .map((each) => JSON.stringify(each))
        .join('\n'),
  )
}
