/**
 * Suites that save what they measured with `--save`: the figures as JSON and a page for readers, both in
 * `bench/results`.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'
import { fileURLToPath } from 'node:url'
import { commitOf, load } from './machine.mjs'
import { aim, runRows, shown } from './rows.mjs'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))

/** Runs the cases of a suite. `page` is the file in `bench/results`, `intro` what stands above its tables. */
export async function runAndSave({ suite, cases, page, title, intro }, options) {
  const measured = await runRows(suite, cases, options)
  if (!options.flags.save) return
  const file = `${ROOT}bench/results/${suite}.json`
  const saved = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  const [{ model }] = cpus()
  const machine = `${model.replace(/ \d+-Core.*/, '')}, ${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GB, Node ${process.versions.node}`
  const date = new Date().toISOString().slice(0, 10)
  for (const [name, rows] of measured)
    saved[name] = { date, commit: commitOf(), load: load(), machine, quick: options.flags.quick, rows }
  writeFileSync(file, `${JSON.stringify(saved, undefined, 1)}\n`)
  const parts = cases.filter(({ name }) => saved[name] !== undefined).map((each) => part(suite, each, saved[each.name]))
  writeFileSync(`${ROOT}bench/results/${page}`, [`# ${title}`, '', ...intro, '', ...parts].join('\n'))
}

function part(suite, { name, title }, { date, commit, load: busy, machine, quick, rows }) {
  const lines = rows.map((row) => {
    const { subject = 'joinery', metric, value, unit, runs } = row
    return `| ${subject} | ${metric} | ${shown(value)} | ${unit} | ${runs} |${aim(row).replace(/^ +\((.*)\)$/, ' $1')} |`
  })
  return [
    `## ${title}`,
    '',
    '| subject | metric | value | unit | runs | aim |',
    '| --- | --- | ---: | --- | ---: | --- |',
    ...lines,
    '',
    `${date}${commit === undefined ? '' : `, commit ${commit}`}, \`npm run bench -- ${suite} ${name}${quick ? ' --quick' : ''}\`; ${machine}${busy === undefined ? '' : `, load ${busy}`}.`,
    '',
  ].join('\n')
}
