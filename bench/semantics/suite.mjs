/** The suite `semantics`: what two people end with who change a document at the same time, here and elsewhere. */
import { writeFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { markdown, plain } from '../lib/format.mjs'
import { dateAndCommit } from '../lib/machine.mjs'
import { cases } from './cases.mjs'
import { engines } from './peers.mjs'
import { faultOf } from './undo-model.mjs'
import { undoEngines } from './undo-peers.mjs'

const REPORT = new URL('../results/semantics.md', import.meta.url)

const INTRO = `# Semantics

Written by \`npm run bench -- semantics\`; do not edit. Two people begin with the same document, change it at the same time, and then have each other's changes. The cells are what both end with;
where two values stand, it depends on whose id is larger. \`-\`: the engine has no such type.`

/** Folders as \`A(C) B\`, anything else as JSON. */
function shown(value) {
  if (!Array.isArray(value)) return JSON.stringify(value)
  const outline = (nodes) =>
    nodes
      .map(({ title, children }) => `${title ?? '?'}${children.length > 0 ? `(${outline(children)})` : ''}`)
      .join(' ')
  return outline(value)
}

function outcome(name, { begin, one, other }) {
  if (one[name] === undefined) return '-'
  const results = [false, true].map((isSwapped) =>
    shown(engines[name].merge(begin[name], one[name], other[name], isSwapped)),
  )
  return [...new Set(results)].join(' or ')
}

const UNDO = `## Undo

Three people edit a list of three cards in 40 random steps, without a server: they type and erase words, move cards, and exchange changes. Some steps delete a card or several words by mistake, and each of those is later undone. A history fails unless the result is what the other edits alone would give; it counts under its first fault from the left. Conflicts are far denser than in real use, so the rates only compare designs.`

async function undoTable(histories) {
  const kinds = ['undo throws', 'replicas differ', 'lost', 'doubled or revived', 'misplaced']
  const lines = []
  for (const [name, start] of Object.entries(undoEngines)) {
    const faults = []
    for (let seed = 1; seed <= histories; seed += 1) {
      faults.push(faultOf(start, seed))
      // Loro frees its documents in finalizers.
      await setImmediate()
    }
    const counts = kinds.map((kind) => faults.filter((fault) => fault === kind).length)
    lines.push([name, histories, faults.filter(Boolean).length, ...counts].map((cell) => cell.toLocaleString('en')))
  }
  return { head: ['engine', 'histories', 'failed', ...kinds], lines }
}

export async function run({ flags }) {
  const undo = await undoTable(flags.quick ? 300 : 10_000)
  const names = Object.keys(engines)
  const lines = cases.map((each) => [each.does, each.means, ...names.map((name) => outcome(name, each))])
  const table = { head: ['at the same time', 'meant', ...names], lines }
  process.stdout.write(`${plain(table)}\n\n${plain(undo)}\n`)
  if (flags.quick) return
  const asCode = lines.map(([does, means, ...cells]) => [
    does,
    means,
    ...cells.map((cell) => (cell === '-' ? cell : `\`${cell}\``)),
  ])
  writeFileSync(
    REPORT,
    `${INTRO}\n\n${markdown({ ...table, lines: asCode })}\n\n${UNDO}\n\n${markdown(undo)}\n\n${dateAndCommit()}.\n`,
  )
}
