/**
 * The suite `richtext`: what two people end with who edit a formatted text at the same time, here and elsewhere, and
 * what long documents cost.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire, register } from 'node:module'
import { markdown, plain } from '../lib/format.mjs'
import { commitOf, load, machine } from '../lib/machine.mjs'
import { measureSpeeds, speedTable } from './speeds.mjs'

const REPORT = new URL('../results/richtext.md', import.meta.url)
const SAVED = new URL('../results/richtext.json', import.meta.url)

const PACKAGES = {
  yjs: ['yjs', 'y-prosemirror'],
  automerge: ['@automerge/automerge', '@automerge/prosemirror'],
  loro: ['loro-crdt', 'loro-prosemirror'],
}

const WRONG = '✗'

/** What both end with: one result, or one for each order of ids. */
function cell(results) {
  if (results === undefined) return '-'
  const each = ({ shown, isMeant, isNoisy }) =>
    `${isMeant ? '' : `${WRONG} `}\`${shown}\`${isNoisy ? ', with errors in the console' : ''}`
  return results.map(each).join(' or ')
}

function outcomeTable(all, names) {
  const lines = all.map(({ begin, does, meant, results }) => [
    `\`${begin}\``,
    does,
    meant.map((each) => `\`${each}\``).join(' or '),
    ...names.map((name) => cell(results[name])),
  ])
  const counts = names.map((name) => {
    const tried = all.flatMap(({ results }) => (results[name] ? [results[name]] : []))
    return `${tried.filter((both) => both.every(({ isMeant }) => isMeant)).length} of ${tried.length}`
  })
  return { head: ['text', 'at the same time', 'meant', ...names], lines: [['', 'as meant', '', ...counts], ...lines] }
}

function versions() {
  const { dependencies } = createRequire(import.meta.url)('../package.json')
  const list = Object.values(PACKAGES).map((names) =>
    names.map((name) => `${name} ${dependencies[name]}`).join(' with '),
  )
  return list.join(', ')
}

function report({ outcomes, structures, limits }, { speeds, date, commit, busy, system }) {
  return `# Rich text

Written by \`npm run bench -- richtext\`; do not edit. Joinery beside ${versions()}.

## Two people at the same time

Two people have the same text in ProseMirror editors. One does what stands before ‖, the other what stands behind it, and then they get each other's changes. The cells are what both end with;
where two values stand, it depends on whose id is larger. ${WRONG}: not what both meant. \`differ\`: the two editors show different texts. \`-\`: the library's binding does not have this.

${markdown(outcomes)}

\`p\` is a paragraph, \`h1\` a heading, \`ul\` and \`ol\` are lists with items \`li\`, and \`strong[…]\` is formatted text. With semicolons, one person acts, then the other, and then the first one presses undo.

## Tables, lists and attributes

Thirty further cases, with the commands of \`prosemirror-tables\`. They were written before any was run, but they target known weaknesses of Joinery, which passed 5 at first and was then changed to pass the others. Attributes are in braces.

${markdown(structures)}

## Known limits

Cases that were chosen because Joinery fails them. The [reference](../../docs/reference/merging.md#rich-text) lists further limits.

${markdown(limits)}

## Long documents

Time in the editor's state and the binding, without a page. *Own letter*: typed near the end. *Other's letter*: from the received change until the editor shows it; *positions replaced* is how much of the editor's
document that replaces, which carets, decorations and the page have to follow. These are the first 15 letters; *later*: from the 100th to the 300th, with code that the engine has optimised. \`-\`: 100 letters
took more than 15 s.

${markdown(speedTable(speeds))}

Medians of CPU time, ${date}, commit ${commit}; ${system}, load ${busy}. Automerge compresses what it stores.
`
}

function measure(names) {
  const { cpu, cores, node } = machine()
  const measured = {
    date: new Date().toISOString().slice(0, 10),
    commit: commitOf(),
    busy: load(),
    system: `${cpu}, ${cores} cores, Node ${node}`,
    speeds: measureSpeeds(names),
  }
  writeFileSync(SAVED, `${JSON.stringify(measured, undefined, 1)}\n`)
  return measured
}

export async function run({ flags }) {
  register('./one-prosemirror.mjs', import.meta.url)
  const { outcomes } = await import('./outcomes.mjs')
  const { cases } = await import('./cases.mjs')
  const { structureCases } = await import('./structure-cases.mjs')
  const { limitCases } = await import('./limit-cases.mjs')
  const names = ['joinery', ...Object.keys(PACKAGES)]
  const table = outcomeTable(await outcomes(cases, names), names)
  const pair = ['joinery', 'yjs']
  const structures = outcomeTable(await outcomes(structureCases, pair), pair)
  const limits = outcomeTable(await outcomes(limitCases, pair), pair)
  process.stdout.write(`${plain(table)}\n\n${plain(structures)}\n\n${plain(limits)}\n`)
  const measured = flags.report ? JSON.parse(readFileSync(SAVED, 'utf8')) : measure(names)
  process.stdout.write(`\n${plain(speedTable(measured.speeds))}\n`)
  writeFileSync(REPORT, report({ outcomes: table, structures, limits }, measured))
  // Some libraries leave timers behind.
  process.exit()
}
