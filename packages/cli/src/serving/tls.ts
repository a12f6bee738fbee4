/** Reads the TLS certificate and key of a host. */
import { readFile } from 'node:fs/promises'
import { decodeText } from '@joinery/core/internal'
import type { TlsIdentity } from '@joinery/http'
import { UsageError } from '../failures/failure.ts'

export interface TlsOptions {
  readonly tlsCert?: string
  readonly tlsKey?: string
}

export async function readTls({ tlsCert, tlsKey }: TlsOptions): Promise<TlsIdentity | undefined> {
  if (tlsCert === undefined && tlsKey === undefined) return undefined
  if (tlsCert === undefined || tlsKey === undefined) {
    throw new UsageError('--tls-cert and --tls-key must be used together', 'Specify both options or neither.')
  }
  const read = async (path: string): Promise<Uint8Array> => {
    try {
      return Buffer.from(decodeText(await readFile(path)))
    } catch (error) {
      throw new UsageError(`cannot read ${path}: ${(error as Error).message}`, 'Pass the path to a readable PEM file.')
    }
  }
  return { cert: await read(tlsCert), key: await read(tlsKey) }
}
