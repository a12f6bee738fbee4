/** `joinery schema migrate`: runs an application's migrations as a client. */
import type { createClient, migrateDocuments } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import type { Schema } from '@joinery/core'
import type { AccessOptions } from '../access.ts'
import type { Environment } from '../environment.ts'
import { printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { readSchemaModule } from './schema-module.ts'
import { apiOf } from './schemas.ts'

interface Sdk {
  readonly createClient: typeof createClient
  readonly migrateDocuments: typeof migrateDocuments
}

/** Returns the exit status. */
export async function migrateAll(path: string, options: AccessOptions, { stdout }: Environment): Promise<number> {
  const { url, tenant, key, json } = options
  const { schemas, importOwn } = await readSchemaModule(path)
  // A client would wait for an unreachable server.
  await apiOf(options).get('/v1/docs', { limit: '1' })
  const sdk = await importOwn<Sdk>('joinery/client')
  const client = sdk.createClient({ url, tenant, nodeId: 'joinery-schema', ...(key && { auth: key }), openSocket })
  let status = 0
  try {
    for (const [prefix, given] of Object.entries(schemas)) {
      if (!('schema' in given) || !given.migrations?.length) continue
      const { schema, migrations } = given
      const { migrated, failed } = await sdk.migrateDocuments(client, prefix, { schema: schema as Schema, migrations })
      const lines = [
        `Documents of "${prefix}" migrated: ${migrated}.`,
        ...failed.map(({ id, reason }) => `"${id}" was not migrated: ${reason}`),
      ]
      for (const line of json ? [{ prefix, migrated, failed }] : lines.map(printable)) printLine(stdout, line)
      if (failed.length > 0) status = 1
    }
  } finally {
    await client.close()
  }
  return status
}
