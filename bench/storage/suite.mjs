/** The suite `storage`: what a key costs a browser that stores it, and what a snapshot takes in each store. */
import { onStage } from '../client/stage.mjs'
import { figure, plain } from '../lib/format.mjs'
import { keyRows } from './keys.mjs'
import { publishedPlugin } from './published.mjs'
import { sizeRows } from './sizes.mjs'

const CASES = { keys: { against: 'Yjs', rowsOf: keyRows }, sizes: { against: 'Loro', rowsOf: sizeRows } }
const PAGE = { script: '../storage/page.mjs', plugins: [publishedPlugin] }

const lineOf = ({ name, metric, value, peer }) => [name, metric, figure(value), figure(peer), (value / peer).toFixed(2)]

export async function run({ wanted, flags, fail }) {
  const names = Object.keys(CASES)
  for (const name of wanted) if (!names.includes(name)) fail(`no case ${name}; there are:\n${names.join('\n')}`)
  for (const name of wanted.length === 0 ? names : wanted) {
    const { against, rowsOf } = CASES[name]
    const rows = await onStage((stage) => rowsOf(stage, flags), PAGE)
    if (flags.json) for (const row of rows) process.stdout.write(`${JSON.stringify({ case: name, against, ...row })}\n`)
    const table = plain({ head: [name, 'metric', 'Joinery', against, 'ratio'], lines: rows.map(lineOf) })
    process[flags.json ? 'stderr' : 'stdout'].write(`${table}\n\n`)
  }
}
