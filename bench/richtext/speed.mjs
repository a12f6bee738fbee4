/**
 * `speed.mjs LIBRARY PARAGRAPHS`: what a long document costs. Prints each figure as soon as it is known, since the
 * process is ended after a while.
 */
import { register } from 'node:module'
import { gzipSync } from 'node:zlib'
import { timedAsync } from '../lib/main-thread.mjs'
import { median } from '../lib/statistics.mjs'

register('./one-prosemirror.mjs', import.meta.url)
const { peers } = await import('./peers/index.mjs')

const LOADS = 3
const LETTERS = 300
/** So many letters count as the first ones, which the engine runs without optimised code. */
const FIRST = 15
/** From this one on they count as later ones. */
const LATER = 100
/** No further letter is typed after so long. */
const TYPING_MS = 15_000

const [name, length] = process.argv.slice(2)
const count = Number(length)
const peer = peers[name]

const report = (metric, value) => process.stdout.write(`${JSON.stringify({ metric, value })}\n`)

function reportLetters(metric, times) {
  if (times.length <= FIRST) report(metric, median(times))
  else if (times.length > LATER) report(`${metric}Later`, median(times.slice(LATER)))
}

async function until(isTrue) {
  while (!isTrue()) await new Promise(setImmediate)
}

const content = Array.from({ length: count }, (_, i) => ({
  type: 'paragraph',
  content: [{ type: 'text', text: `Paragraph ${i} has some words, as most of them do.` }],
}))
const stored = peer.store({ type: 'doc', content })
report('bytes', stored.length)
report('packed', gzipSync(stored).length)

/** Opens the document in an editor until it is shown. */
async function open(id) {
  const replica = peer.open(stored, id)
  await until(() => replica.editor.state.doc.childCount === count)
  return replica
}

const loads = []
let writer
let reader
for (let i = 0; i < LOADS; i += 1) {
  const { cpu, result } = await timedAsync(() => open(i + 2))
  loads.push(cpu)
  report('load', median(loads))
  writer?.editor.destroy()
  writer = reader
  reader = result
}

const own = []
const others = []
const touched = []
for (const from = performance.now(); own.length < LETTERS && performance.now() - from < TYPING_MS;) {
  await writer.editor.settled()
  await reader.editor.settled()
  const { state } = writer.editor
  const at = state.doc.content.size - 5
  const typed = await timedAsync(() => writer.editor.dispatch(state.tr.insertText('x', at)))
  own.push(typed.cpu)
  reportLetters('own', own)
  const changes = writer.changesSince(reader.version())
  const before = reader.editor.touched
  const size = writer.editor.state.doc.content.size
  const shown = await timedAsync(async () => {
    reader.apply(changes)
    await until(() => reader.editor.state.doc.content.size === size)
  })
  others.push(shown.cpu)
  touched.push(reader.editor.touched - before)
  reportLetters('other', others)
  report('touched', median(touched))
}
process.exit()
