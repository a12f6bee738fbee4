/**
 * Two connected servers beside one, with the same people and edits: how soon others see them, and the CPU time of the
 * servers.
 */
import { createClient } from '../../packages/client/dist/index.js'
import { openSocket } from '../../packages/client/dist/node.js'
import { defineSchema, lww } from '../../packages/core/dist/index.js'
import { median, percentile } from '../lib/statistics.mjs'
import { treeCpuMicros } from '../server/load/procfs.mjs'
import { delays, Writer } from './edits.mjs'
import { withServers } from './servers.mjs'

const DOCUMENTS = 24
const EDITS_PER_SECOND = 1_200
const MEMBERS = ['anna', 'ben']
const schema = defineSchema({ anna: lww(), ben: lww() })

/** Which server each member of a document uses. */
const placements = {
  one: () => 0,
  apart: (document) => document % 2,
  shared: (_, member) => member,
}

/** Two people in each document, both of whom write. */
async function people(servers, placement) {
  const clients = new Map()
  const clientOf = (server, name) => {
    const key = `${name}-${server}`
    if (!clients.has(key)) {
      clients.set(key, createClient({ url: servers[server].url, tenant: 'bench', nodeId: key, openSocket }))
    }
    return clients.get(key)
  }
  const pairs = []
  for (let document = 0; document < DOCUMENTS; document += 1) {
    const pair = []
    for (const [member, name] of MEMBERS.entries()) {
      const doc = clientOf(placement(document, member), name).open(`plan-${document}`, schema)
      await doc.ready
      // The first begins the document, which the second finds.
      if (member === 0) doc.change((root) => root[name].set(0))
      await doc.saved()
      pair.push(new Writer(name, doc))
    }
    pairs.push(pair)
  }
  return { pairs, close: () => Promise.all([...clients.values()].map((client) => client.close())) }
}

/** V8 compiles what runs often: each process more would otherwise count for its start. */
const WARM = { perSecond: 1_500, seconds: 8 }
const SECONDS = 6

async function run(placement, areConnected = true) {
  const measure = async (servers) => {
    const { pairs, close } = await people(servers, placement)
    const writers = pairs.flat()
    const writeAll = ({ perSecond, seconds }) =>
      Promise.all(writers.map((writer) => writer.write(perSecond / writers.length, seconds)))
    const seenAll = (total) =>
      Promise.all(pairs.flatMap(([anna, ben]) => [delays(anna, ben, total), delays(ben, anna, total)]))
    await writeAll(WARM)
    await seenAll(writers[0].wrote.length)
    const cpu = () => servers.reduce((sum, { pid }) => sum + treeCpuMicros(pid), 0)
    const [began, before, warm] = [performance.now(), cpu(), writers[0].wrote.length]
    const total = warm + Math.floor((EDITS_PER_SECOND / writers.length) * SECONDS)
    const [seen] = await Promise.all([seenAll(total), writeAll({ perSecond: EDITS_PER_SECOND, seconds: SECONDS })])
    const edits = seen.flatMap(({ found }) => found.slice(warm))
    const figures = {
      edits: (edits.length * 1000) / (performance.now() - began),
      p50: percentile(edits, 0.5),
      p99: percentile(edits, 0.99),
      cpu: (cpu() - before) / 1000 / edits.length,
      lost: seen.reduce((sum, { lost }) => sum + lost, 0),
    }
    await close()
    return figures
  }
  return withServers(placement === placements.one ? 1 : 2, measure, { areConnected })
}

const units = { edits: '/s', p50: 'ms', p99: 'ms', cpu: 'ms CPU per edit', lost: 'edits' }

/** One server and two take turns, so that whatever disturbs the machine disturbs both. */
const together = (name, placement, areConnected) => ({
  name: `beside.${name}`,
  async run(quick) {
    const rounds = []
    for (let round = 0; round < (quick ? 1 : 5); round += 1) {
      rounds.push({ one: await run(placements.one), two: await run(placement, areConnected) })
    }
    const runs = rounds.length
    const figures = ['one', 'two'].flatMap((subject) =>
      Object.entries(units).map(([metric, unit]) => {
        const value = median(rounds.map((round) => round[subject][metric]))
        return { subject: `${subject} server${subject === 'one' ? '' : 's'}`, metric, value, unit, runs }
      }),
    )
    const ratio = (metric, atMost) => {
      const value = median(rounds.map(({ one, two }) => two[metric] / one[metric]))
      return { metric: `ratio:${metric}`, value, unit: 'x', runs, atMost }
    }
    return [...figures, ratio('p50', 1.5), ratio('cpu', 1.3), ratio('p99')]
  },
})

export const beside = [
  together('apart', placements.apart),
  together('shared', placements.shared),
  together('unconnected', placements.shared, false),
]
