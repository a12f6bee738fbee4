/** Nodes of a cluster or catalog as processes of the shipped command. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { residentBytes as residentBytesOf } from '../server/load/procfs.mjs'

export const MAIN = fileURLToPath(new URL('../../lib/cli/bin/joinery.js', import.meta.url))
const COLLECTOR = new URL('./collect-on-signal.mjs', import.meta.url).href

/** Starts a command on free ports, and resolves once it listens. */
export async function startHost(name, args) {
  const ports = ['--listen', 'tcp://127.0.0.1:0', '--addr', '127.0.0.1:0', '--log-level', 'error']
  const child = spawn(process.execPath, ['--import', COLLECTOR, MAIN, ...args, ...ports], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let text = ''
  await new Promise((resolve, reject) => {
    child.once('exit', () => reject(new Error(`${name} did not start`)))
    child.stdout.on('data', (chunk) => {
      text += chunk
      if (/store +\S+\n/.test(text)) resolve()
    })
  })
  return { name, url: /answers at (\S+)/.exec(text)[1], address: /nodes +(\S+),/.exec(text)[1], child }
}

export async function stopHost({ child }, signal) {
  if (child.kill(signal)) await once(child, 'exit')
}

export const residentBytes = ({ child }) => residentBytesOf(child.pid)

/** Returns the resident memory without garbage, of which a process that has just been busy has tens of megabytes. */
export async function collectedBytes({ child }) {
  child.kill('SIGUSR2')
  await once(child.stdout, 'data')
  return residentBytesOf(child.pid)
}
