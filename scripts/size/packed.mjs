/** A project that has the files of the packed `joinery`, and nothing else. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { packFolder } from '../package/pack.mjs'
import { root } from '../package/packages.mjs'

/** @template R @param {(project: string) => Promise<R>} use */
export async function withPackedProject(use) {
  const project = realpathSync(mkdtempSync(join(tmpdir(), 'joinery-size-')))
  try {
    const installed = join(project, 'node_modules/joinery')
    mkdirSync(installed, { recursive: true })
    execFileSync('tar', ['-xzf', packFolder(root, project), '-C', installed, '--strip-components=1'])
    return await use(project)
  } finally {
    rmSync(project, { recursive: true })
  }
}
