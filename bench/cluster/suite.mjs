/**
 * The suite `cluster`: real processes on this machine. `--save` writes what was measured to `bench/results/cluster.md`.
 */
import { runAndSave } from '../lib/saved-report.mjs'
import { cases } from './cases.mjs'

const report = {
  suite: 'cluster',
  cases,
  page: 'cluster.md',
  title: 'Benchmarks of a cluster',
  intro: [
    'Written by `npm run bench -- cluster --save`; do not edit. Three nodes, a process and region each, with TLS and SQLite on one machine that',
    'also runs the measurement. Methods and commands: [benchmarks](../README.md).',
  ],
}

export const run = (options) => runAndSave(report, options)
