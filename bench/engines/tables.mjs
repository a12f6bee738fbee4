/** Tables of results, as cells; the terminal and the report lay them out each in its way. */
import { figure, times } from '../lib/format.mjs'
import { bestOf, ratioTo } from './compare.mjs'
import { BEFORE, OURS } from './rows.mjs'

const nameOf = (subject) => subject.split(' ')[0]
const spread = ({ q1, q3 }) => `${times(q1)}-${times(q3)}`

/** Ours in one metric, beside another build of ours where there is one, and beside the best other engine. */
function line(rows, name, metric, hasBefore) {
  const ours = rows.find((row) => row.subject === OURS && row.metric === metric)
  if (ours === undefined) return undefined
  const before = rows.find((row) => row.subject === BEFORE && row.metric === metric)
  return [
    name,
    metric,
    ours.unit,
    ours.value === null ? 'fails' : figure(ours.value),
    ...(hasBefore ? beforeCells(before, ratioTo(rows, metric, BEFORE)) : []),
    ...bestCells(rows, metric),
  ]
}

function beforeCells(before, ratio) {
  return [before?.value == null ? '-' : figure(before.value), ratio === undefined ? '-' : times(ratio.value)]
}

function bestCells(rows, metric) {
  const best = bestOf(rows, metric)
  const ratio = best && ratioTo(rows, metric, best.subject)
  if (ratio === undefined) return [best === undefined ? '-' : nameOf(best.subject), '', '-', '', '']
  const wall = ratio.wall === undefined ? '' : times(ratio.wall)
  return [nameOf(best.subject), figure(best.value), times(ratio.value), spread(ratio), wall]
}

/** One line per metric of cases. */
export function summary(groups) {
  const hasBefore = groups.some(({ rows }) => rows.some(({ subject }) => subject === BEFORE))
  const lines = groups.flatMap(({ name, metrics, rows }) =>
    metrics.map((metric) => line(rows, name, metric, hasBefore)).filter((cells) => cells !== undefined),
  )
  const before = hasBefore ? [BEFORE, 'ratio'] : []
  return { head: ['case', 'metric', 'unit', OURS, ...before, 'best other', 'its', 'ratio', 'IQR', 'wall'], lines }
}

/** Ours beside one peer, one line per metric that both have. */
export function beside(peer, groups) {
  const lines = groups.flatMap(({ name, metrics, rows }) =>
    metrics.flatMap((metric) => {
      const theirs = rows.find((row) => nameOf(row.subject) === peer && row.metric === metric)
      const ratio = theirs && ratioTo(rows, metric, theirs.subject)
      if (ratio === undefined) return []
      return [[name, metric, theirs.unit, cell(rows, OURS, metric), figure(theirs.value), times(ratio.value)]]
    }),
  )
  return { head: ['case', 'metric', 'unit', OURS, peer, 'ratio'], lines }
}

/** One line per metric of cases, one column per subject. */
export function matrix(groups) {
  const engines = [...new Set(groups.flatMap(({ rows }) => rows.map(({ subject }) => nameOf(subject))))]
  const lines = groups.flatMap(({ name, metrics, rows }) =>
    metrics.map((metric) => [name, metric, ...engines.map((engine) => cell(rows, engine, metric))]),
  )
  return { head: ['case', 'metric', ...engines], lines }
}

function cell(rows, engine, metric) {
  const row = rows.find((each) => nameOf(each.subject) === engine && each.metric === metric)
  if (row === undefined) return '-'
  if (row.value !== null) return figure(row.value)
  if (row.failure.startsWith('not reached')) return 'not reached'
  return row.failure.startsWith('>') ? row.failure : 'fails'
}

/** What went wrong, other than that time was up. */
export const failures = (groups) =>
  groups
    .flatMap(({ rows }) => rows)
    .filter(({ failure }) => failure !== undefined && !/^(not reached|>)/.test(failure))
    .map((row) => `${row.case} ${row.metric}, ${row.subject}: ${row.failure}`)
