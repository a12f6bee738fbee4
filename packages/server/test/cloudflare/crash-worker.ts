/** The usual Worker under Cloudflare's SQL limits. The header `X-Evict` resets the object, as a deployment does. */
import { enforceLimits } from '../../../test-servers/src/cloudflare-limits.ts'
import worker, { Tenant as Usual } from './tenant-worker.ts'

type Arguments = ConstructorParameters<typeof Usual>
type State = Arguments[0] & { abort(): never }

export class Tenant extends Usual {
  readonly #state: State

  constructor(state: State, env: Arguments[1]) {
    enforceLimits(state.storage)
    super(state, env)
    this.#state = state
  }

  override fetch(request: Request): Promise<Response> {
    return request.headers.has('X-Evict') ? this.#state.abort() : super.fetch(request)
  }
}

export default { fetch: worker.fetch }
