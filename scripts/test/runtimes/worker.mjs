import { visit } from './visit.mjs'

export default { fetch: async (request, env) => Response.json(await visit(env.SERVER, await request.text())) }
