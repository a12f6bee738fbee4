/**
 * The suite `catalog`: nodes of the catalog on LevelDB. Its query case fills 1,000,000 entries, which takes long;
 * `--quick` 100,000.
 */
import { runAndSave } from '../lib/saved-report.mjs'
import { cases } from './cases.mjs'

const report = {
  suite: 'catalog',
  cases,
  page: 'catalog.md',
  title: 'Benchmarks of the catalog',
  intro: [
    'Written by `npm run bench -- catalog --save`; do not edit. The catalogs use LevelDB, and answer queries from memory. Except in the case',
    '`sharded`, they run in one process without HTTP.',
  ],
}

export const run = (options) => runAndSave(report, options)
