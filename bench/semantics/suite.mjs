/** The suite `semantics`: what two people end with who change a document at the same time, here and elsewhere. */
import { writeFileSync } from 'node:fs'
import { markdown, plain } from '../lib/format.mjs'
import { dateAndCommit } from '../lib/machine.mjs'
import { cases } from './cases.mjs'
import { engines } from './peers.mjs'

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

export function run() {
  const names = Object.keys(engines)
  const lines = cases.map((each) => [each.does, each.means, ...names.map((name) => outcome(name, each))])
  const table = { head: ['at the same time', 'meant', ...names], lines }
  process.stdout.write(`${plain(table)}\n`)
  const asCode = lines.map(([does, means, ...cells]) => [
    does,
    means,
    ...cells.map((cell) => (cell === '-' ? cell : `\`${cell}\``)),
  ])
  writeFileSync(REPORT, `${INTRO}\n\n${markdown({ ...table, lines: asCode })}\n\n${dateAndCommit()}.\n`)
}
