/** The suite `storage`: what a key costs a browser that stores it, and what a snapshot takes in each store. */
import { writeFileSync } from 'node:fs'
import { onStage } from '../client/stage.mjs'
import { figure, markdown, plain } from '../lib/format.mjs'
import { commitOf, load, machine } from '../lib/machine.mjs'
import { keyRows } from './keys.mjs'
import { sizeRows } from './sizes.mjs'

const REPORT = new URL('../results/storage.md', import.meta.url)

const CASES = {
  keys: { title: 'A key in Chromium, beside Yjs', against: 'Yjs', rowsOf: keyRows },
  sizes: { title: 'Bytes of a stored snapshot, beside Loro', against: 'Loro', rowsOf: sizeRows },
}
const PAGE = { script: '../storage/page.mjs' }

const lineOf = ({ name, metric, value, peer }) => [name, metric, figure(value), figure(peer), (value / peer).toFixed(2)]

function writeReport(sections) {
  const { cpu, cores } = machine()
  const intro = `# Storage

Written by \`npm run bench -- storage\`; do not edit. Methods: [benchmarks](../README.md#storage). Below 1, Joinery is faster or smaller.`
  const run = `${new Date().toISOString().slice(0, 10)}, commit ${commitOf()}, ${cores} cores of ${cpu}, load ${load()}.`
  writeFileSync(REPORT, `${[intro, ...sections, run].join('\n\n')}\n`)
}

export async function run({ wanted, flags, fail }) {
  const names = Object.keys(CASES)
  for (const name of wanted) if (!names.includes(name)) fail(`no case ${name}; there are:\n${names.join('\n')}`)
  const sections = []
  for (const name of wanted.length === 0 ? names : wanted) {
    const { title, against, rowsOf } = CASES[name]
    const rows = await onStage((stage) => rowsOf(stage, flags), PAGE)
    if (flags.json) for (const row of rows) process.stdout.write(`${JSON.stringify({ case: name, against, ...row })}\n`)
    const table = { head: [name, 'metric', 'Joinery', against, 'ratio'], lines: rows.map(lineOf) }
    process[flags.json ? 'stderr' : 'stdout'].write(`${plain(table)}\n\n`)
    sections.push(`## ${title}`, markdown(table))
  }
  if (wanted.length === 0 && !flags.quick) writeReport(sections)
}
