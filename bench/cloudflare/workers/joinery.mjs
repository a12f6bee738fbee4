/** The Worker of the guide. */
import { routeSync, syncObject } from 'joinery/cloudflare'

export class Main extends syncObject((env) => ({ adminKey: env.ADMIN_KEY })) {}

export default { fetch: (request, env) => routeSync(request, env.MAIN) }
