/** `bench/results/engines.md`, written anew from all saved results. */
import { writeFileSync } from 'node:fs'
import { markdown } from '../lib/format.mjs'
import { readResults } from './results.mjs'
import { beside, failures, matrix, summary } from './tables.mjs'

const FILE = new URL('../results/engines.md', import.meta.url)

const INTRO = `# Engines

Written by \`npm run bench -- engines\`; do not edit. Methods, cases and engines: [benchmarks](../README.md#engines). \`bench/results/engines.json\`
has the same figures with their spread.

Times are CPU time of the main thread. A ratio compares Joinery with the best other engine of the row (the median over all rounds); below 1, Joinery is faster or smaller.
\`wall\` is the same ratio in wall time. \`-\`: not supported. \`> 10 s\`, \`> 30 s\`: stopped at this limit.`

/** Families in the order in which they are shown. */
const FAMILIES = [
  { title: 'Text: one author', admits: (name) => name.startsWith('text:') },
  { title: 'Text: authors who write at the same time', admits: (name) => name.startsWith('conc:') },
  { title: 'B1: one edits, another follows', admits: (name) => name.startsWith('b1.') },
  { title: 'B2: two edit at the same time', admits: (name) => name.startsWith('b2.') },
  { title: 'B3: 1,540 write once each at the same time', admits: (name) => name.startsWith('b3.') },
  { title: 'Single operations, and maps as a whole', admits: (name) => name.startsWith('micro:') },
  { title: 'Small documents', admits: (name) => name === 'small' },
  { title: 'Trees and JSON', admits: (name) => name.startsWith('tree:') || name.startsWith('json:') },
  { title: 'Weight of a minimal import', admits: (name) => name.startsWith('weight:') },
]

const HEADLINE_CASES = ['text:rustcode', 'conc:friendsforever', 'micro:map', 'small']

function headline({ cases }) {
  const groups = HEADLINE_CASES.filter((name) => name in cases).map((name) => ({ name, ...cases[name] }))
  return `## Beside Yjs\n\n${markdown(beside('yjs', groups))}`
}

function subjectsSection({ subjects, cases }) {
  const datesOf = (name) => {
    const measured = Object.values(cases).filter(({ rows }) => rows.some(({ subject }) => subject === name))
    return [...new Set(measured.map(({ run }) => run.date))].sort().join(', ')
  }
  const yes = (value) => (value ? 'yes' : 'no')
  const lines = Object.entries(subjects).map(([name, { version, runs, history, compresses }]) => [
    name.split(' ')[0],
    version ?? '',
    datesOf(name),
    { js: 'JavaScript', wasm: 'WebAssembly' }[runs],
    history,
    yes(compresses),
  ])
  const head = [
    'subject',
    'version',
    'measured on',
    'runs as',
    'deleted text in its stored form',
    'stored form compressed',
  ]
  return `## Subjects\n\n${markdown({ head, lines })}`
}

const quickly = ({ quick }) => (quick ? ', a quick look of 3 rounds' : '')

function runsSection({ cases }) {
  const byRun = new Map()
  for (const [name, { run }] of Object.entries(cases)) {
    const { cpu, cores, memoryGB, system, node } = run.machine
    const machine = `${cpu}, ${cores} cores, ${memoryGB} GB, ${system}, Node ${node.slice(1)}`
    const text = `${run.date}, commit ${run.commit}, \`${run.command}\`${quickly(run)}; ${machine}`
    byRun.set(text, [...(byRun.get(text) ?? []), name])
  }
  const lines = [...byRun].map(([text, names]) => `- ${text}: ${names.join(', ')}`)
  return `## Runs\n\n${lines.join('\n')}`
}

function failed(groups) {
  const lines = failures(groups).map((line) => `- ${line}`)
  return lines.length === 0 ? [] : [`Failures:\n\n${lines.join('\n')}`]
}

function familySection({ title, admits }, { cases }) {
  const groups = Object.entries(cases)
    .filter(([name]) => admits(name))
    .map(([name, { metrics, rows }]) => ({ name, metrics, rows }))
  if (groups.length === 0) return undefined
  const tables = [markdown(summary(groups)), 'All subjects:', markdown(matrix(groups))]
  return [`## ${title}`, ...tables, ...failed(groups)].join('\n\n')
}

export function writeReport() {
  const results = readResults()
  const sections = [
    INTRO,
    headline(results),
    subjectsSection(results),
    runsSection(results),
    ...FAMILIES.map((family) => familySection(family, results)),
  ]
  writeFileSync(FILE, `${sections.filter((section) => section !== undefined).join('\n\n')}\n`)
}
