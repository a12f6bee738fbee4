/** The command line of `npm run sim -- --stack`, which docs/simulator.md describes. */
import './runtime/globals.ts'
import { setMaxListeners } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { generate } from './generate.ts'
import { type Feature, FIELDS, type History, SHARES } from './history.ts'
import { play } from './play.ts'
import { shrink } from './shrink.ts'

const { values, positionals: files } = parseArgs({
  allowPositionals: true,
  options: {
    stack: { type: 'boolean' },
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
    only: { type: 'string' },
    with: { type: 'string' },
    out: { type: 'string', default: '.joinery/histories' },
    twice: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
})

function refuse(message: string): never {
  throw new TypeError(message)
}

function integer(name: 'seed' | 'seeds'): number {
  return /^\d+$/.test(values[name])
    ? Number(values[name])
    : refuse(`--${name} must be an integer, got "${values[name]}"`)
}

function featureOf(name: string): Feature {
  const known = [...FIELDS, ...Object.keys(SHARES)]
  return known.includes(name)
    ? (name as Feature)
    : refuse(`unknown feature "${name}": expected one of ${known.join(', ')}`)
}

function* histories(): Generator<History> {
  const saved = files.map((file): History => JSON.parse(readFileSync(file, 'utf8')))
  const [only, including] = [values.only, values.with].map((names) => names?.split(',').map(featureOf))
  for (let i = 0; i < integer('seeds'); i += 1) {
    if (saved.length === 0) yield generate(integer('seed') + i, { only, including })
    for (const history of saved) yield { ...history, seed: history.seed + i }
  }
}

/** Saves a history with one step per line, and returns the file's path. */
function save({ steps, ...rest }: History): string {
  const file = join(values.out, `${rest.seed}.json`)
  mkdirSync(values.out, { recursive: true })
  writeFileSync(file, `${JSON.stringify({ ...rest, steps }).replaceAll('{"id"', '\n{"id"')}\n`)
  return file
}

async function explain(history: History): Promise<void> {
  const { violation, log } = await play(history)
  console.log(`FAILED seed ${history.seed}, with ${history.features.join(', ')}`)
  for (const line of [...log, `${violation?.kind}: ${violation?.message}`]) console.log(`  ${line}`)
  console.log(`  To repeat it: npm run sim -- --stack ${save(history)}`)
}

// Browsers have no such limit.
setMaxListeners(0)
for (const history of histories()) {
  const { seed, features } = history
  const { violation, trace } = await play(history)
  if (values.twice && (await play(history)).trace !== trace) throw new Error(`seed ${seed} gave two different traces`)
  if (violation !== undefined) process.exitCode = 1
  if (values.json)
    console.log(JSON.stringify({ seed, trace, kind: violation?.kind, message: violation?.message, features }))
  else if (violation === undefined) console.log(`passed seed ${seed}, trace ${trace}`)
  else await explain(files.length > 0 ? history : await shrink(history, violation.kind))
}
