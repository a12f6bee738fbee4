/** The CPU time of all processes of a browser for a key that it types, and for one that it sees. */
import { setTimeout as delay } from 'node:timers/promises'
import { call } from '../client/stage.mjs'
import { startHocuspocus } from '../lib/hocuspocus.mjs'

const GAP_MS = 100
/** Long enough for delayed writes, which count. */
const SETTLE_MS = 2_200

async function cpuMsOf({ browser }) {
  const session = await browser.newBrowserCDPSession()
  const { processInfo } = await session.send('SystemInfo.getProcessInfo')
  await session.detach()
  return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime * 1000, 0)
}

async function measure(stage, subject, url, keys) {
  const browsers = [await stage.newBrowser(), await stage.newBrowser()]
  const pages = await Promise.all(browsers.map((browser) => stage.newPage(browser)))
  for (const page of pages) {
    await call(page, subject, url)
    await call(page, 'type', 200, 15)
    await delay(SETTLE_MS)
  }
  const spent = async () => [await cpuMsOf(browsers[0]), await call(pages[0], 'transactions')]
  const costs = []
  for (const typist of pages) {
    const before = await spent()
    await call(typist, 'type', keys, GAP_MS)
    await delay(SETTLE_MS)
    costs.push((await spent()).map((total, i) => (total - before[i]) / keys))
  }
  for (const page of pages) {
    if ((await call(page, 'shown')).length !== 2 * (200 + keys)) throw new Error(`${subject} does not show all keys`)
  }
  for (const browser of browsers) await browser.stop()
  return costs
}

export async function keyRows(stage, { quick }) {
  const keys = quick ? 50 : 300
  const ours = await measure(stage, 'joinery', stage.url, keys)
  const server = await startHocuspocus(stage.directory)
  try {
    const theirs = await measure(stage, 'yjs', server.url, keys)
    return ['typed', 'seen'].flatMap((name, i) =>
      ['CPU ms', 'transactions'].map((metric, j) => ({ name, metric, value: ours[i][j], peer: theirs[i][j] })),
    )
  } finally {
    await server.stop()
  }
}
