/** The suite `client`: the SDK in a real browser, on IndexedDB, with a real server beside it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { figure, markdown, plain, times } from '../lib/format.mjs'
import { startHocuspocus } from '../lib/hocuspocus.mjs'
import { dateAndCommit, load, machine } from '../lib/machine.mjs'
import { quantile } from '../lib/statistics.mjs'
import { cases } from './cases.mjs'
import { onStage } from './stage.mjs'

const RESULTS = new URL('../results/client.json', import.meta.url)
const REPORT = new URL('../results/client.md', import.meta.url)
const HEAD = ['case', 'metric', 'Joinery', 'Yjs', 'ratio', 'Joinery p99', 'Yjs p99', 'samples', 'aim']

const JOINERY = { script: 'joinery-page.mjs' }
const YJS = { script: 'yjs-page.mjs', startServer: startHocuspocus }

function quantilesOf(samples) {
  const sorted = samples.toSorted((a, b) => a - b)
  const at = (each) => Number(quantile(sorted, each).toPrecision(3))
  return { p50: at(0.5), p99: at(0.99), samples: samples.length }
}

/** Each subject has a new browser and server. */
async function measure(found, flags) {
  const [ours, version] = await onStage(async (stage) => [await found.run(stage, flags), stage.version], JOINERY)
  const theirs = await onStage((stage) => found.run(stage, flags), YJS)
  const rows = Object.entries(found.metrics).map(([metric, { unit, aim, quantile: q = 0.5 }]) => ({
    metric,
    unit,
    ...quantilesOf(ours[metric]),
    peer: quantilesOf(theirs[metric]),
    ...(aim && { aim: [q, aim] }),
  }))
  const { cpu, cores } = machine()
  return { run: `${dateAndCommit()}, Chromium ${version}, ${cores} cores of ${cpu}, load ${load()}.`, rows }
}

function lineOf(name, { metric, unit, p50, p99, samples, aim, peer }) {
  const reached = aim && (aim[0] === 0.99 ? p99 : p50) <= aim[1]
  const told = aim ? `p${aim[0] * 100} <= ${aim[1]} ${unit}: ${reached ? 'reached' : 'not reached'}` : ''
  const shown = (value) => `${figure(value)} ${unit}`
  const tails = samples > 1 ? [shown(p99), shown(peer.p99)] : ['', '']
  return [name, metric, shown(p50), shown(peer.p50), times(p50 / peer.p50), ...tails, String(samples), told]
}

const linesOf = (results) => Object.entries(results).flatMap(([name, { rows }]) => rows.map((row) => lineOf(name, row)))

function writeReport(results) {
  const parts = cases
    .filter(({ name }) => results[name])
    .map(({ name, title }) => `- \`${name}\`: ${title}. ${results[name].run}`)
  const text = `# Benchmarks of the client

Written by \`npm run bench -- client\` (Chromium with a profile on disk, \`joinery serve\` on SQLite, all on one machine). Yjs uses y-indexeddb and Hocuspocus. Figures are medians unless marked; below 1, Joinery is faster or smaller.

${markdown({ head: HEAD, lines: linesOf(results) })}

${parts.join('\n')}

\`key\` is what delays the next frame: the change, listeners and what they put off. The clock of the page is exact to 5 µs.
`
  writeFileSync(REPORT, text)
}

export async function run({ wanted, flags, fail }) {
  const names = cases.map(({ name }) => name)
  for (const name of wanted) if (!names.includes(name)) fail(`no case ${name}; there are:\n${names.join('\n')}`)
  const results = existsSync(RESULTS) ? JSON.parse(readFileSync(RESULTS, 'utf8')) : {}
  if (flags.report) return writeReport(results)
  for (const found of cases.filter(({ name }) => wanted.length === 0 || wanted.includes(name))) {
    results[found.name] = await measure(found, flags)
    const { rows } = results[found.name]
    const lines = rows.map((row) => lineOf(found.name, row))
    if (flags.json) for (const row of rows) process.stdout.write(`${JSON.stringify({ case: found.name, ...row })}\n`)
    process[flags.json ? 'stderr' : 'stdout'].write(`${plain({ head: HEAD, lines })}\n\n`)
  }
  if (flags.quick && !flags.save) return
  mkdirSync(new URL('.', RESULTS), { recursive: true })
  writeFileSync(RESULTS, `${JSON.stringify(results, undefined, 2)}\n`)
  writeReport(results)
}
