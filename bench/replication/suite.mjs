/**
 * The suite `replication`: nodes of the production engine under virtual time. Figures do not depend on the machine;
 * only how long they take does. The cases `processes` alone run in real time, with real processes, and are run where
 * they are named.
 */
import { runAndSave } from '../lib/saved-report.mjs'
import { cases } from './cases.mjs'

const report = {
  suite: 'replication',
  cases,
  page: 'replication.md',
  title: 'Benchmarks of replication among nodes',
  intro: [
    'Written by `npm run bench -- replication --save`; do not edit. Nodes run production code with simulated time and network; links take 20 to 120 ms.',
    'From 1,000 nodes on, they share one view of the membership. Methods and commands: [benchmarks](../README.md).',
  ],
}

export async function run(options) {
  const chosen = options.wanted.length > 0 ? options : { ...options, wanted: usual() }
  await runAndSave(report, chosen)
}

function usual() {
  return cases.filter(({ isSlow = false }) => !isSlow).map(({ name }) => name)
}
