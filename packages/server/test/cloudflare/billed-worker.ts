/** `tenant-worker.ts`, which also reports at `/billed` the rows that its objects have read and written. */
import { type BilledRows, enforceLimits } from '@joinery/test-servers/cloudflare-limits'
import worker, { Tenant as Unbilled } from './tenant-worker.ts'

let billed: (() => BilledRows) | undefined

export class Tenant extends Unbilled {
  constructor(...[state, env]: ConstructorParameters<typeof Unbilled>) {
    billed = enforceLimits(state.storage)
    super(state, env)
  }
}

export default {
  fetch: (...[request, env]: Parameters<typeof worker.fetch>) =>
    request.url.endsWith('/billed') ? Response.json(billed?.()) : worker.fetch(request, env),
}
