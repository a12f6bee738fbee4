/** Prints the result of an import. */
import { type ImportReport, WARNING_KINDS } from '@joinery/core/internal/formats'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'

/** For each kind of warning. */
const LINES_MAX = 20

const NO_BASE =
  'The file has no base version, so it also overwrites later edits. A file from joinery export merges instead.'

export function printReport(
  report: ImportReport,
  unit: string,
  { json, dryRun = false }: { readonly json: boolean; readonly dryRun?: boolean },
  { stdout, stderr }: Environment,
): void {
  const { added, updated, deleted, changes, warnings } = report
  for (const kind of WARNING_KINDS) {
    const some = warnings.filter((warning) => warning.kind === kind)
    for (const { message } of some.slice(0, LINES_MAX)) printLine(stderr, `Warning: ${printable(message)}`)
    if (some.length > LINES_MAX)
      printLine(stderr, `Warning: ${some.length - LINES_MAX} more like these; --json lists all`)
  }
  if (warnings.some(({ kind }) => kind === 'overwritten')) printLine(stderr, NO_BASE)
  const counts = `${dryRun ? 'Would import' : 'Imported'} ${unit}: ${added} added, ${updated} updated, ${deleted} deleted.`
  if (json) stdout.write(`${JSON.stringify({ ...report, dryRun })}\n`)
  else printLine(stdout, changes === 0 ? 'Nothing to change.' : counts)
}
