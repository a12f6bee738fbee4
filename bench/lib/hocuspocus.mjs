import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'

const SCRIPT = fileURLToPath(new URL('../server/hocuspocus-server.mjs', import.meta.url))

/** Starts the server for pages that use Yjs. */
export async function startHocuspocus(directory) {
  const child = spawn(process.execPath, [SCRIPT, directory], { stdio: ['ignore', 'pipe', 'inherit'] })
  const [line] = await once(createInterface({ input: child.stdout }), 'line')
  const stop = () => new Promise((resolve) => child.once('exit', resolve).kill('SIGKILL'))
  return { url: `ws://127.0.0.1:${line.split(':').at(-1)}`, stop }
}
