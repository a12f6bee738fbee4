/** Locates the built `joinery` CLI bundle, so that tests run the same code that users install. */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const COMMAND = fileURLToPath(new URL('../../../lib/cli/bin/joinery.js', import.meta.url))

/** Returns the path of the script to run with Node. Throws if it has not been built. */
export function joineryCommand(): string {
  if (existsSync(COMMAND)) return COMMAND
  throw new Error(`${COMMAND} is missing: run npm run build first`)
}
