/** `joinery schema migrate`: runs an application's migrations as a client. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Client, createClient, MigrationProgress, migrateDocuments } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import type { Schema } from '@joinery/core'
import type { Schemas } from '@joinery/core/json-schema'
import { UsageError } from '../../failures/failure.ts'
import { readSchemaModule } from '../../options/schema-module.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import type { TenantOptions } from '../../remote/server-api.ts'
import { apiOf } from './schemas.ts'

type Outcome = MigrationProgress & { readonly prefix: string }

interface Sdk {
  readonly createClient: typeof createClient
  readonly migrateDocuments: typeof migrateDocuments
}

/** Returns the exit status. */
export async function migrateAll(
  path: string,
  options: TenantOptions & { readonly every: number | undefined },
  { stdout, onSignal }: Environment,
): Promise<number> {
  const { url, tenant, key, json, every } = options
  const { schemas, importOwn } = await readSchemaModule(path)
  // A client would wait for an unreachable server.
  await apiOf(options).get('/v1/docs', { limit: '1' })
  const sdk = await importOwn<Sdk>('joinery/client')
  const client = sdk.createClient({ url, tenant, nodeId: 'joinery-schema', ...(key && { auth: key }), openSocket })
  const refused = refusalOf(client)
  const stopping = new AbortController()
  if (every !== undefined) onSignal(() => stopping.abort())
  try {
    for (;;) {
      const outcomes = await Promise.race([migrateEach(sdk, client, schemas), refused])
      const shown = outcomes.filter(({ migrated, failed }) => every === undefined || migrated + failed.length > 0)
      for (const line of json ? shown : shown.flatMap(linesOf)) printLine(stdout, line)
      if (every === undefined) return outcomes.some(({ failed }) => failed.length > 0) ? 1 : 0
      await delay(every, undefined, { signal: stopping.signal })
    }
  } catch (error) {
    if (stopping.signal.aborted) return 0
    throw error
  } finally {
    await client.close()
  }
}

/** Rejects if the server refuses the client, as one of another release does. The client itself would keep trying. */
function refusalOf(client: Client): Promise<never> {
  return new Promise((_, reject) => {
    client.onStatus(() => {
      const { online, lastError } = client.status
      if (online || lastError?.code !== 'CLIENT_REFUSED') return
      reject(new UsageError(lastError.message, 'Run the same release of Joinery as the server.'))
    })
  })
}

async function migrateEach(sdk: Sdk, client: Client, schemas: Schemas): Promise<Outcome[]> {
  const outcomes: Outcome[] = []
  for (const [prefix, given] of Object.entries(schemas)) {
    const schema = ('schema' in given ? given.schema : given) as Schema
    if (schema.migrations) outcomes.push({ prefix, ...(await sdk.migrateDocuments(client, prefix, { schema })) })
  }
  return outcomes
}

function linesOf({ prefix, migrated, failed }: Outcome): string[] {
  const failures = failed.map(({ id, reason }) => `"${id}" was not migrated: ${reason}`)
  return [`Documents of "${prefix}" migrated: ${migrated}.`, ...failures].map(printable)
}
