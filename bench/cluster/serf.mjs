/** Agents of Serf on loopback, and user events. */
import { setTimeout as delay } from 'node:timers/promises'
import { startSerfAgents } from '@joinery/test-servers'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { SerfConnection, serfLimits } from '@joinery/transport/serf'

/**
 * Sends so many events to the first of so many agents, each when `paced` says so; answers how many each has heard in
 * the end, and how long after the last was sent the last was heard.
 */
export async function serfEvents({ agents, events, paced, quietMs }) {
  const running = await startSerfAgents({ count: agents })
  const scheduler = nodeScheduler(() => performance.now())
  const limits = { ...serfLimits, commandsMax: events, commandMsMax: quietMs }
  const ends = running.addresses.map((address) => new SerfConnection({ address, scheduler, limits }))
  try {
    const heard = ends.map(() => new Set())
    let lastMs = performance.now()
    for (const [i, end] of ends.entries()) {
      await end.open()
      while ((await end.members({ status: 'alive' })).length < agents) await delay(50)
      await end.stream('user', ({ name }) => {
        heard[i].add(name)
        lastMs = performance.now()
      })
    }
    const sentMs = await paced((n) => ends[0].event(`e${n}`, `${n}`))
    while (performance.now() - lastMs < quietMs && heard.some((set) => set.size < events)) await delay(50)
    return { heard: heard.map((set) => set.size), lastMs: lastMs - sentMs }
  } finally {
    for (const end of ends) end.close()
    await running.stop()
  }
}
