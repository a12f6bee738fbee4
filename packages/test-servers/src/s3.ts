/** Runs SeaweedFS on free loopback ports as an S3-compatible test store. Buckets are created on first write. */
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installed } from './installed.ts'
import { freePorts } from './ports.ts'
import { startProgram } from './programs.ts'

export interface S3Server {
  /** The URL to pass to `--files`. */
  readonly url: string
  /** Environment variables with the credentials that the server accepts. */
  readonly env: Readonly<Record<'AWS_ACCESS_KEY_ID' | 'AWS_SECRET_ACCESS_KEY', string>>
  /** Stops the server and removes its data. */
  remove(): Promise<void>
}

const key = { accessKey: 'joinery', secretKey: 'only-for-tests' }
const identity = { name: 'joinery', credentials: [key], actions: ['Admin', 'Read', 'Write', 'List', 'Tagging'] }

/** Starts the server. Throws with installation advice if SeaweedFS is missing. */
export async function startS3(): Promise<S3Server> {
  const program = installed('weed')
  const directory = mkdtempSync(join(tmpdir(), 'joinery-s3-'))
  const config = join(directory, 's3.json')
  writeFileSync(config, JSON.stringify({ identities: [identity] }))
  const parts = ['master', 'volume', 'filer', 's3']
  const ports = await freePorts(2 * parts.length)
  const port = ports[parts.length - 1] as number
  const args = [
    'server',
    `-dir=${directory}`,
    '-ip=127.0.0.1',
    '-ip.bind=127.0.0.1',
    '-s3',
    `-s3.config=${config}`,
    '-s3.port.iceberg=0',
    '-master.telemetry=false',
    '-master.volumeSizeLimitMB=64',
    '-volume.max=20',
    ...parts.flatMap((part, i) => [`-${part}.port=${ports[i]}`, `-${part}.port.grpc=${ports[parts.length + i]}`]),
  ]
  const remove = await startProgram(program, args, { directory, port })
  return {
    url: `s3://files/test?endpoint=http://127.0.0.1:${port}`,
    env: { AWS_ACCESS_KEY_ID: key.accessKey, AWS_SECRET_ACCESS_KEY: key.secretKey },
    remove,
  }
}
