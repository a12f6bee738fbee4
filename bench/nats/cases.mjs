/** What is measured of agents, as their users see it: written at one site, visible at the other. */
import { setTimeout as delay } from 'node:timers/promises'
import { median, percentile } from '../lib/statistics.mjs'
import {
  countOf,
  cpuMs,
  putAll,
  residentBytes,
  startAgent,
  status,
  stopAgent,
  watch,
  withMirror,
  withSites,
} from './sites.mjs'

const VALUE = 'v'.repeat(100)
const KEYS = 10_000

const key = (i) => `service.${i % 100}.${i}`

/** Resolves when a number of entries has been seen at a site. */
async function seen(site, count) {
  let left = count
  let done
  const all = new Promise((resolve) => {
    done = resolve
  })
  const stop = await watch(site, () => {
    left -= 1
    if (left === 0) done()
  })
  return { all: all.then(stop), left: () => left }
}

/** Writes all keys several times, and waits until the other site shows the last value of each. */
async function sustainedRound({ sites }, round, count) {
  const [a, b] = sites
  const valueAt = (i) => `${round} ${i} ${VALUE}`
  const awaited = new Map(Array.from({ length: KEYS }, (_, i) => [key(i), valueAt(count - KEYS + i)]))
  let done
  const visible = new Promise((resolve) => {
    done = resolve
  })
  const stop = await watch(b, (entry) => {
    if (awaited.get(entry.key) === entry.string()) awaited.delete(entry.key)
    if (awaited.size === 0) done()
  })
  const agentsMs = async () => (await cpuMs(a)) + (await cpuMs(b))
  const [beforeMs, beganMs] = [await agentsMs(), performance.now()]
  const rate = () => (1000 * count) / (performance.now() - beganMs)
  await putAll(a, count, 200, (i) => [key(i % KEYS), valueAt(i)])
  const written = rate()
  await visible
  const result = { written, visible: rate() }
  stop()
  // The agents' remaining work must not fall into the round of another subject.
  for (const site of sites) if (site.agent !== undefined) await until(async () => (await waitingFor(site)) === 0)
  return { ...result, cpu: (1000 * ((await agentsMs()) - beforeMs)) / count }
}

/** Runs rounds with each subject in turn. Returns their results by subject. */
async function alternate(subjects, quick) {
  const results = Object.fromEntries(Object.keys(subjects).map((name) => [name, []]))
  for (let round = 0; round <= (quick ? 2 : 5); round += 1) {
    for (const [name, stage] of Object.entries(subjects)) {
      // The first round only creates the keys.
      const result = await sustainedRound(stage, round, quick || round === 0 ? KEYS : 3 * KEYS)
      process.stderr.write(`round ${round}, ${name}: ${Math.round(result.visible)} puts/s\n`)
      if (round > 0) results[name].push(result)
    }
  }
  return results
}

const sustained = {
  name: 'sustained',
  title: 'As many puts as one site takes, 200 in flight, until the last is visible at the other',
  async run(quick) {
    const measure = async (single, batched) => {
      await until(async () => (await status(batched.sites[0])).agent.isBatching)
      const { history } = await single.sites[0].bucket.status()
      return await withMirror(history, (mirror) => alternate({ batched, mirror, single }, quick))
    }
    let version
    const { batched, mirror, single } = await withSites((single) => {
      version = single.sites[0].connection.info.version
      return withSites((batched) => measure(single, batched), ['--batch'])
    })
    const runs = mirror.length
    const rowOf = (subject, rounds, metric, unit) => ({
      subject,
      metric,
      value: median(rounds.map((each) => each[metric])),
      unit,
      runs,
    })
    const rates = (subject, rounds) => ['visible', 'written'].map((metric) => rowOf(subject, rounds, metric, 'puts/s'))
    const agentRows = (subject, rounds, aim) => {
      const ratios = rounds.map(({ visible }, i) => visible / mirror[i].visible)
      const unit = `of the mirror's rate (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`
      return [
        ...rates(subject, rounds),
        rowOf(subject, rounds, 'cpu', 'µs a put in both agents'),
        { subject, metric: 'ratio', value: median(ratios), unit, runs, ...aim },
      ]
    }
    return [
      ...agentRows('joinery --batch', batched, { atLeast: 0.55 }),
      ...agentRows('joinery', single),
      ...rates(`mirror of NATS ${version}`, mirror),
    ]
  },
}

const paced = {
  name: 'paced',
  title: '200 puts a second: from the put to its visibility at the other site',
  async run(quick) {
    const seconds = quick ? 5 : 30
    const took = []
    await withSites(async ({ sites: [a, b] }) => {
      const sent = new Map()
      const stop = await watch(b, ({ key: name }) => {
        if (sent.has(name)) took.push(performance.now() - sent.get(name))
      })
      for (let i = 0; i < 200 * seconds; i += 1) {
        sent.set(key(i), performance.now())
        void a.bucket.put(key(i), VALUE)
        if (i % 2 === 1) await delay(10)
      }
      await delay(1_000)
      stop()
      if (took.length < 200 * seconds) throw new Error(`${took.length} of ${200 * seconds} arrived`)
    })
    return [
      { metric: 'p50', value: median(took), unit: 'ms', runs: took.length, atMost: 2 },
      { metric: 'p99', value: percentile(took, 0.99), unit: 'ms', runs: took.length, atMost: 20 },
    ]
  },
}

const catchUp = {
  name: 'catch-up',
  title: '10,000 puts while an agent was down: from the start of its process to the last of them',
  async run(quick) {
    const took = []
    const waiting = []
    await withSites(async ({ sites: [a, b] }) => {
      for (let round = 0; round < (quick ? 1 : 5); round += 1) {
        await stopAgent(b)
        await putAll(a, KEYS, 200, (i) => [key(i), `${round} ${VALUE}`])
        await until(async () => (await waitingFor(b)) >= KEYS)
        waiting.push(await waitingFor(b))
        const visible = await seen(b, KEYS)
        const beganMs = performance.now()
        await startAgent(b)
        await visible.all
        took.push((performance.now() - beganMs) / 1000)
        await until(async () => (await waitingFor(b)) === 0)
      }
    })
    return [
      { metric: 'took', value: median(took), unit: 's', runs: took.length, atMost: 2 },
      { metric: 'waited', value: median(waiting), unit: 'operations', runs: waiting.length },
    ]
  },
}

const reconcile = {
  name: 'reconcile',
  title: '10,000 keys of which 10 differ, after the log had lost them',
  async run(quick) {
    const took = []
    const messages = []
    await withSites(async ({ hub, sites: [a, b] }) => {
      await putAll(a, KEYS, 200, (i) => [key(i), VALUE])
      await until(async () => (await countOf(b)) >= KEYS)
      for (let round = 0; round < (quick ? 1 : 5); round += 1) {
        await stopAgent(b)
        await putAll(a, 10, 10, (i) => [key(i * 997), `${round}`])
        await until(async () => (await waitingFor(b)) >= 10)
        for (const site of [a, b]) await purgeLog(site)
        const visible = await seen(b, 10)
        const before = await crossed(hub)
        await startAgent(b)
        await visible.all
        messages.push((await crossed(hub)) - before)
        took.push((await status(b)).agent.reconciled.tookMs)
      }
    })
    return [
      { metric: 'took', value: median(took), unit: 'ms', runs: took.length, atMost: 1_000 },
      { metric: 'messages', value: median(messages), unit: 'through the hub', runs: messages.length, atMost: 50 },
    ]
  },
}

const memory = {
  name: 'memory',
  title: 'A million keys',
  async run(quick) {
    const count = quick ? 100_000 : 1_000_000
    return await withSites(async ({ sites: [a, b] }) => {
      const idle = await residentBytes(a)
      const beganMs = performance.now()
      await putAll(a, count, 500, (i) => [key(i), VALUE])
      await until(async () => (await status(b)).agent.keys >= count)
      const tookMs = performance.now() - beganMs
      const [written, applied] = [await residentBytes(a), await residentBytes(b)]
      await stopAgent(b)
      const startedMs = performance.now()
      await startAgent(b)
      return [
        { metric: 'resident', value: written / 1e6, unit: 'MB where they were written', runs: 1 },
        { metric: 'resident-peer', value: applied / 1e6, unit: 'MB at the other site', runs: 1 },
        { metric: 'resident-key', value: (written - idle) / count, unit: 'bytes a key', runs: 1 },
        { metric: 'filled', value: tookMs / 1000, unit: 's', runs: 1 },
        { metric: 'restarted', value: (performance.now() - startedMs) / 1000, unit: 's', runs: 1 },
      ]
    })
  },
}

/** Operations that an agent has not taken, those included that the last one was given. */
async function waitingFor(site) {
  const { pending, ackPending } = await status(site)
  return pending + ackPending
}

async function purgeLog({ connection }) {
  const { headers: _, ...answer } = await connection.request('$JS.API.STREAM.PURGE.REPKVOPS')
  if (answer.json?.().error) throw new Error('the log was not purged')
}

/** Messages between the sites so far. */
async function crossed({ monitor }) {
  const { leafs } = await (await fetch(`${monitor}/leafz`)).json()
  return leafs.reduce((sum, { in_msgs: count }) => sum + count, 0)
}

async function until(isTrue) {
  while (!(await isTrue())) await delay(20)
}

export const cases = [sustained, paced, catchUp, reconcile, memory]
