import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'

/**
 * What makes a test slow, or dependent on the machine, is refused where the name of the test file does not announce it.
 */
function refuse(what: string, suffix: string): () => never {
  return () => {
    throw new Error(`This test ${what}: name its file *.${suffix}.test.ts.`)
  }
}

export function refuseProcesses(): void {
  const refused = refuse('starts a process', 'processes')
  for (const start of ['spawn', 'fork', 'exec', 'execFile', 'spawnSync', 'execSync', 'execFileSync'] as const) {
    Object.assign(childProcess, { [start]: refused })
  }
  syncBuiltinESMExports()
}

export function refuseSockets(): void {
  const refused = refuse('opens a socket', 'sockets')
  net.Server.prototype.listen = refused
  net.Socket.prototype.connect = refused
  dgram.Socket.prototype.bind = refused
}
