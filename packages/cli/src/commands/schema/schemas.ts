/** `joinery schema push|ls|rm`: manages a tenant's schemas through the HTTP API of a running server. */
import type { SchemaDescription } from '@joinery/core/json-schema'
import type { SchemaReport } from '@joinery/server'
import { readSchemaModule } from '../../options/schema-module.ts'
import type { Environment } from '../../process/environment.ts'
import { type Output, printLine } from '../../process/output.ts'
import { printable, row } from '../../process/printable.ts'
import type { HostApi } from '../../remote/host-api.ts'
import { serverApi, type TenantOptions } from '../../remote/server-api.ts'

const SCHEMAS = '/v1/schemas'

interface SchemaList {
  readonly schemas: readonly SchemaDescription[]
}

export const apiOf = (options: TenantOptions): HostApi => serverApi(options, 'joinery-schema')

/** Returns the exit status. */
export async function pushSchemas(
  path: string,
  options: TenantOptions & { readonly dryRun: boolean },
  { stdout }: Environment,
): Promise<number> {
  const { dryRun, json } = options
  const body = { schemas: (await readSchemaModule(path)).descriptions }
  const { reports } = await apiOf(options).send<{ reports: SchemaReport[] }>('PUT', `${SCHEMAS}?dryRun=${dryRun}`, body)
  for (const report of reports) {
    for (const line of json ? [report] : linesOf(report, dryRun).map(printable)) printLine(stdout, line)
  }
  return dryRun && reports.some(({ hidden }) => hidden.length > 0) ? 1 : 0
}

function linesOf({ prefix, examined, isComplete, unmigrated, hidden }: SchemaReport, dryRun: boolean): string[] {
  return [
    `${dryRun ? 'Checked' : 'Registered'} "${prefix}". Documents examined: ${isComplete ? '' : 'the first '}${examined}.`,
    ...hidden.map(
      ({ path, storedAs, documents, example }) =>
        `The schema would hide "${path}", which is stored as ${storedAs} in ${documents} of them, such as "${example}".`,
    ),
    ...(hidden.length > 0 ? ['Keep these fields, or add a migration.'] : []),
    ...(unmigrated > 0
      ? [`The last migration is missing from ${unmigrated} of them: run joinery schema migrate.`]
      : []),
  ]
}

export async function listSchemas(options: TenantOptions, { stdout }: Environment): Promise<void> {
  print(await apiOf(options).get(SCHEMAS), options, stdout)
}

export async function removeSchema(prefix: string, options: TenantOptions, { stdout }: Environment): Promise<void> {
  print(await apiOf(options).send('DELETE', `${SCHEMAS}?${new URLSearchParams({ prefix })}`), options, stdout)
}

function print({ schemas }: SchemaList, { json }: TenantOptions, stdout: Output): void {
  for (const schema of schemas)
    printLine(stdout, json ? schema : row(schema.prefix, Object.keys(schema.types).join(', ')))
}
