import { execFileSync } from 'node:child_process'
import { join } from 'node:path'

/** Returns the matching files of an archive in the folder `JOINERY_REACH_DATA`, or none if that is unset. */
export function reachFiles(archive, pattern) {
  const folder = process.env.JOINERY_REACH_DATA
  if (!folder) {
    process.stderr.write(`public files are skipped: set JOINERY_REACH_DATA to the folder with ${archive}\n`)
    return []
  }
  const tar = (mode, ...names) => execFileSync('tar', [mode, join(folder, archive), ...names], { encoding: 'utf8' })
  const names = tar('-tzf').split('\n')
  return names.filter((name) => pattern.test(name)).map((name) => ({ name, text: tar('-xzOf', name) }))
}
