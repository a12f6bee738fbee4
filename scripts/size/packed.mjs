/** A project that has the files of the packed `joinery`, and the libraries for encryption. */
import { cpSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { publishedEntries } from '../package/archive.mjs'
import { root } from '../package/packages.mjs'

/** @template R @param {(project: string) => Promise<R>} use */
export async function withPackedProject(use) {
  const project = realpathSync(mkdtempSync(join(tmpdir(), 'joinery-size-')))
  try {
    const installed = join(project, 'node_modules/joinery')
    for (const entry of publishedEntries(root)) cpSync(join(root, entry), join(installed, entry), { recursive: true })
    for (const scope of ['@hpke', '@noble'])
      symlinkSync(join(root, 'node_modules', scope), join(project, 'node_modules', scope))
    return await use(project)
  } finally {
    rmSync(project, { recursive: true })
  }
}
