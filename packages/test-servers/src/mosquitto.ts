/** Runs the Mosquitto MQTT broker on a free loopback port, without persistence. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { startProgram } from './programs.ts'

export interface Mosquitto {
  readonly url: string
  readonly port: number
  /** Kills the broker, which loses its queues and retained messages, and removes its files. */
  kill(): Promise<void>
  /** Starts it again on the same port. */
  start(): Promise<void>
}

export interface MosquittoOptions {
  /** Additional lines of the configuration. */
  readonly settings?: readonly string[]
  /** File contents by setting, such as `acl_file` or `certfile`. `password_file` has plain `USER:PASSWORD` lines. */
  readonly files?: Readonly<Record<string, string>>
}

/** Throws with installation advice if Mosquitto is missing. */
export async function startMosquitto(options: MosquittoOptions = {}): Promise<Mosquitto> {
  const port = await freePort()
  let kill = await launch(port, options)
  return {
    url: `${options.files?.certfile ? 'mqtts' : 'mqtt'}://127.0.0.1:${port}`,
    port,
    kill: () => kill(),
    async start() {
      kill = await launch(port, options)
    },
  }
}

function launch(port: number, { settings = [], files = {} }: MosquittoOptions): Promise<() => Promise<void>> {
  const program = installed('mosquitto')
  const directory = mkdtempSync(join(tmpdir(), 'joinery-mosquitto-'))
  const lines = [
    `user ${userInfo().username}`,
    `listener ${port} 127.0.0.1`,
    `allow_anonymous ${!files.password_file}`,
    'set_tcp_nodelay true',
    ...Object.keys(files).map((name) => `${name} ${name}`),
    ...settings,
  ]
  for (const [name, text] of Object.entries({ ...files, conf: lines.join('\n') }))
    writeFileSync(join(directory, name), `${text}\n`, { mode: 0o600 })
  if (files.password_file) execFileSync(installed('mosquitto_passwd'), ['-U', join(directory, 'password_file')])
  return startProgram(program, ['-c', 'conf'], { directory, port })
}
