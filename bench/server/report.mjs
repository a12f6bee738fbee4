/** `bench/results/server.md`, written anew from all saved results. */
import { writeFileSync } from 'node:fs'
import { figure, markdown } from '../lib/format.mjs'
import { reachedAims } from './aims.mjs'
import { cases } from './cases/index.mjs'
import { readResults } from './results.mjs'
import { beside, failures, matrix } from './tables.mjs'

const FILE = new URL('../results/server.md', import.meta.url)

const INTRO = `# Benchmarks of the sync server

Written by \`npm run bench -- server\`; do not edit. Methods and cases: [benchmarks](../README.md#server). \`bench/results/server.json\` has the
same figures.

Figures are medians of the rounds, with minimum and maximum. A ratio compares Joinery with Hocuspocus (the median over all rounds);
below 1, Joinery is faster or smaller, unless the unit says that more is better. \`-\`: not supported.

Servers and load shared the cores of one machine, so ratios and CPU time per edit are more meaningful than times.`

const TITLES = {
  team: 'One text, 20 clients, 500 edits/s',
  'team-10x': 'One text, 200 clients, 500 edits/s',
  pairs: '100 documents, 2 clients each, 500 edits/s',
  'pairs-10x': '1,000 documents, 2 clients each, 500 edits/s',
  fanout: 'One document, 50 clients, up to the maximum',
  spread: '200 documents, 2 clients each',
  join: 'Joining a document of 5,264 records',
  reconnect: '2,000 clients of 1,000 documents connect at once after a restart',
  memory: 'Memory of the server: 400 clients, 200 documents',
  soak: 'Thirty minutes at half the maximum: 200 documents, 2 clients each',
}

const HEADLINE_CASES = ['team', 'team-10x', 'pairs', 'pairs-10x']

function headline(results) {
  const groups = HEADLINE_CASES.filter((name) => name in results.cases).map((name) => ({
    ...results.cases[name],
    name: TITLES[name],
  }))
  return `## Beside Yjs with Hocuspocus\n\n${markdown(beside('joinery-sqlite', groups))}`
}

function aimsSection(results) {
  const lines = reachedAims(results).map(({ case: name, metric, subject, atMost, atLeast, row, passes }) => [
    name,
    metric,
    subject,
    row.value === null ? 'fails' : `${figure(row.value)} ${row.unit}`,
    atMost === undefined ? `at least ${figure(atLeast)}` : `at most ${figure(atMost)}`,
    passes ? 'yes' : '**no**',
  ])
  return `## Aims\n\n${markdown({ head: ['case', 'metric', 'subject', 'reached', 'aim', 'passes'], lines })}`
}

function runOf({ date, commit, load, command, quick, machine: { cpu, cores, memoryGB, system, node } }) {
  const looked = quick ? ', with shorter steps' : ''
  return `${date}${commit === undefined ? '' : `, commit ${commit}`}, \`${command}\`${looked}; ${cpu}, ${cores} cores, ${memoryGB} GB, ${system}, Node ${node.slice(1)}${load === undefined ? '' : `, load ${load}`}.`
}

function caseSection(name, { metrics, run, rows }) {
  const failed = failures(rows).map((text) => `- ${text}`)
  const parts = [`## ${TITLES[name]}`, markdown(matrix({ name, metrics, rows })), failed.join('\n'), runOf(run)]
  return parts.filter((part) => part !== '').join('\n\n')
}

export function writeReport() {
  const results = readResults()
  const measured = cases.filter(({ name }) => results.cases[name] !== undefined)
  const sections = measured.map(({ name }) => caseSection(name, results.cases[name]))
  writeFileSync(FILE, `${[INTRO, headline(results), aimsSection(results), ...sections].join('\n\n')}\n`)
}
