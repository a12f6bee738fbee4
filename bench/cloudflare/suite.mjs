/** The suite `cloudflare`: the Worker's size, cold starts and edits, beside y-partyserver. See README.md. */
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { runRows } from '../lib/rows.mjs'
import { median } from '../lib/statistics.mjs'
import { bundle } from './project.mjs'
import { onStage } from './stage.mjs'
import { subjects } from './subjects.mjs'
import * as usage from './usage.mjs'

const KEY_MS = 100
/** Longer than y-partyserver delays a save, and than Joinery delays a compaction. */
const SETTLE_MS = 6_000
/** Longer than an idle object stays awake. */
const SLEEP_MS = 65_000
const LETTERS = 10_000

const whole = (worker) => `export * from '${worker}'; export { default } from '${worker}'`
const JOINERY = whole('./joinery.mjs')
/** Parts that are stubbed one after the other, to show what the bundle consists of. */
const PARTS = {
  libraries: '^(zod|hono|jose)',
  'JSON-LD': '/json-ld/',
  administration: '/cloudflare/admin/',
  features: '/server/dist/features/',
  'HTTP API': '/server/dist/(http/(routes|schemas)/|content/|api/(reader|writer))',
}

async function weigh(metric, contents, { without, ...more } = {}) {
  const value = gzipSync(await bundle(contents, without)).length / 1e3
  return { metric, value, unit: 'kB gzipped', runs: 1, ...more }
}

function sizes() {
  const upTo = (last) =>
    new RegExp(
      Object.values(PARTS)
        .slice(0, last + 1)
        .join('|'),
    )
  return Promise.all([
    weigh('Worker', JOINERY, { atMost: 300 }),
    weigh('Worker', whole('./party.mjs'), { subject: 'y-partyserver' }),
    weigh('+ markup', `${JOINERY}; export * from 'joinery/cloudflare/markup'`),
    weigh('only - features', JOINERY, { without: new RegExp(PARTS.features) }),
    ...Object.keys(PARTS).map((part, i) => weigh(`- ${part}`, JOINERY, { without: upTo(i) })),
  ])
}

async function coldStarts(stage, runs) {
  for (const tenant of ['first', 'second']) (await stage.open(tenant)).append('a'.repeat(LETTERS))
  await pause(SETTLE_MS)
  const samples = new Map()
  async function sample(metric, task, cpuMs = stage.cpuMs()) {
    const beganMs = performance.now()
    await task()
    samples.set(metric, [...(samples.get(metric) ?? []), [performance.now() - beganMs, stage.cpuMs() - cpuMs]])
  }
  async function restart() {
    await stage.disconnect()
    await stage.workerd.kill()
    await sample('process', () => stage.workerd.restart().then(stage.bill), 0)
  }
  async function reopen(tenant) {
    if ((await stage.open(tenant)).length() !== LETTERS) throw new Error(`the text of ${tenant} was lost`)
  }
  for (let run = 0; run < runs; run += 1) {
    await restart()
    await sample('new', () => stage.open(`new-${run}`))
    await restart()
    await sample('existing', () => reopen('first'))
    await sample('warm isolate', () => reopen('second'))
  }
  return [...samples].flatMap(([metric, times]) =>
    ['ms', 'ms of CPU'].map((unit, i) => ({ metric, value: median(times.map((each) => each[i])), unit, runs })),
  )
}

/** Types `keys` letters into each document, awaiting `between` after each. A second client must get them all. */
async function edits(stage, { keys, between, documents = 1, settleMs = SETTLE_MS }) {
  const pairs = []
  for (let id = 0; id < documents; id += 1) pairs.push([await stage.open('a', `${id}`), await stage.open('a', `${id}`)])
  const [{ written }, cpuMs, beganMs] = [await stage.bill(), stage.cpuMs(), performance.now()]
  const type = async ([writer, reader]) => {
    for (let length = 1; length <= keys; length += 1) {
      writer.append('a')
      await between(reader, length)
    }
    await reader.reaches(keys)
  }
  await Promise.all(pairs.map(type))
  const [seconds, count] = [(performance.now() - beganMs) / 1e3, keys * documents]
  await pause(settleMs)
  return [
    { metric: 'rate', value: count / seconds, unit: 'edits per second' },
    { metric: 'rows', value: (1e3 * ((await stage.bill()).written - written)) / count, unit: 'per 1,000 edits' },
    { metric: 'CPU', value: (stage.cpuMs() - cpuMs) / count, unit: 'ms per edit' },
  ]
}

/** Runs the subjects at the same time, since they are mostly idle. */
async function typing(quick) {
  const load = { between: () => pause(KEY_MS), ...(quick ? { keys: 100 } : { keys: 2_200, settleMs: SLEEP_MS }) }
  return (await Promise.all(subjects.map((subject) => onStage(subject, (stage) => edits(stage, load))))).flat()
}

const inTurn = (measure) => async (quick) => {
  const rows = []
  for (const subject of subjects) rows.push(...(await onStage(subject, (stage) => measure(stage, quick))))
  return rows
}

const flatOut = (keys, load) => inTurn((stage, quick) => edits(stage, { keys: quick ? keys / 10 : keys, ...load }))
const delivery = (reader, length) => reader.reaches(length)

const cases = [
  { name: 'size', run: sizes },
  { name: 'cold', run: inTurn((stage, quick) => coldStarts(stage, quick ? 3 : 9)) },
  { name: 'edits.typing', run: typing },
  { name: 'edits.serial', run: flatOut(3_000, { between: delivery }) },
  { name: 'edits.documents', run: flatOut(500, { between: delivery, documents: 10 }) },
  { name: 'edits.burst', run: flatOut(10_000, { between: () => nextTurn() }) },
  { name: 'usage.drag', run: () => usage.dragging(900) },
  { name: 'usage.long-drag', run: (quick) => usage.dragging(quick ? 2_100 : 6_100) },
  { name: 'usage.four-drags', run: (quick) => usage.dragging(quick ? 300 : 2_100, 4) },
  { name: 'usage.typing', run: (quick) => usage.typing(quick ? 100 : 2_200) },
  { name: 'usage.visits', run: () => usage.visiting(55_000) },
]

export function run(options) {
  // Each client of y-partyserver adds an exit listener.
  process.setMaxListeners(0)
  return runRows('cloudflare', cases, options)
}
