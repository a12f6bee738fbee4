/** Runs programs where they can reach only the loopback interface. WebRTC would otherwise try every interface. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { networkInterfaces } from 'node:os'

export function isLoopbackOnly(): boolean {
  return Object.values(networkInterfaces()).every((addresses = []) => addresses.every(({ internal }) => internal))
}

/** Runs Node in a new network namespace. Requires Linux with user namespaces, `unshare` and `ip`. */
export async function runOnLoopback(args: readonly string[], signal?: AbortSignal): Promise<void> {
  const script = 'PATH="$PATH:/usr/sbin" ip link set lo up && exec "$@"'
  const command = ['--map-root-user', '--net', 'sh', '-c', script, 'sh', process.execPath, ...args]
  const [status] = await once(spawn('unshare', command, { stdio: ['ignore', 'inherit', 'inherit'], signal }), 'exit')
  if (status !== 0) throw new Error(`the run in a network namespace ended with status ${status}: see its output`)
}
