/**
 * Resolves paths to this package's files. Always use this module: the installed command is bundled into `dist`, where
 * paths relative to more deeply nested modules would break.
 */
import { fileURLToPath } from 'node:url'

/** Returns the absolute path for `path`, which is relative to the package root. */
export function ownFile(path: string): string {
  return fileURLToPath(new URL(`../${path}`, import.meta.url))
}
