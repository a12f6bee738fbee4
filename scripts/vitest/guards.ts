/** Refuses what makes a test slow or dependent on the machine, unless the name of its file announces it. */
import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import { type Kind, kinds } from './test-files.ts'

/** Files of all kinds share a worker, and modules keep the functions that they imported. So the guards stay. */
let current: Kind = 'unit'

export function guardTestsOf(kind: Kind): void {
  current = kind
}

function guard(owner: object, method: string, needed: Kind, action: string): void {
  const guarded = new Proxy(Reflect.get(owner, method), {
    apply(original, self, args) {
      if (kinds.indexOf(current) >= kinds.indexOf(needed)) return Reflect.apply(original, self, args)
      throw new Error(`This test ${action}: name its file *.${needed}.test.ts.`)
    },
  })
  Reflect.set(owner, method, guarded)
}

guard(net.Server.prototype, 'listen', 'sockets', 'opens a socket')
guard(net.Socket.prototype, 'connect', 'sockets', 'opens a socket')
guard(dgram.Socket.prototype, 'bind', 'sockets', 'opens a socket')
guard(childProcess.ChildProcess.prototype, 'spawn', 'processes', 'starts a process')
for (const method of ['spawnSync', 'execSync', 'execFileSync'])
  guard(childProcess, method, 'processes', 'starts a process')
syncBuiltinESMExports()
