import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Returns the path of a worker's script beside a module. Returns undefined in a bundle that lacks it.
 * Avoids `new URL()`, which bundlers treat as an asset.
 */
export function workerScript(moduleUrl: string | undefined, name: string): string | undefined {
  if (!moduleUrl?.startsWith('file:')) return undefined
  const file = join(dirname(fileURLToPath(moduleUrl)), name)
  return existsSync(file) ? file : undefined
}
