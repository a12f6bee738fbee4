/** Runs the coturn TURN server on a free loopback port. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { startProgram } from './programs.ts'

export interface Coturn {
  readonly url: string
  /** Holds the secret from which passwords are derived. */
  readonly secretFile: string
  /** Stops coturn and removes its files. */
  remove(): Promise<void>
}

/** Throws with installation advice if coturn is missing. */
export async function startCoturn(): Promise<Coturn> {
  const program = installed('turnserver')
  const directory = mkdtempSync(join(tmpdir(), 'joinery-coturn-'))
  const [port, secret] = [await freePort(), randomBytes(32).toString('hex')]
  const [secretFile, settingsFile] = [join(directory, 'secret'), join(directory, 'turnserver.conf')]
  const settings = [
    ...['listening-ip=127.0.0.1', `listening-port=${port}`, 'relay-ip=127.0.0.1', 'allow-loopback-peers'],
    ...['use-auth-secret', `static-auth-secret=${secret}`, 'realm=joinery'],
    ...['no-multicast-peers', 'no-cli', 'no-tls', 'no-dtls', 'log-file=stdout'],
    ...[`pidfile=${join(directory, 'pid')}`, `userdb=${join(directory, 'users')}`],
  ]
  writeFileSync(secretFile, `${secret}\n`, { mode: 0o600 })
  writeFileSync(settingsFile, `${settings.join('\n')}\n`)
  const remove = await startProgram(program, ['-c', settingsFile], { directory, port })
  return { url: `turn:127.0.0.1:${port}`, secretFile, remove }
}
