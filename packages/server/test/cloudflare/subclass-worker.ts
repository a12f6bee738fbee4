/** A Worker whose object has a method of its own. */
import { DurableObject } from 'cloudflare:workers'
import { type ObjectNamespace, routeSync, syncObject } from '../../src/cloudflare/index.ts'

interface Env {
  readonly TENANTS: ObjectNamespace<unknown> & { getByName(name: string): { visit(): Promise<number> } }
  readonly ADMIN_KEY: string
}

export class Tenant extends syncObject((env: Env) => ({ adminKey: env.ADMIN_KEY }), DurableObject) {
  visit(): number {
    const { sql } = this.ctx.storage
    sql.exec('CREATE TABLE IF NOT EXISTS visits (id INTEGER PRIMARY KEY)')
    return sql.exec('INSERT INTO visits DEFAULT VALUES RETURNING id').one().id
  }
}

export default {
  fetch: async (request: Request, { TENANTS }: Env) =>
    routeSync(request, TENANTS) ?? Response.json(await TENANTS.getByName('acme').visit()),
}
