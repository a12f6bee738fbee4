/** The Worker under test. `POST /OBJECT/ACTION` calls an action of that object with the JSON body. */
import { inspect } from 'node:util'
import { enforceLimits } from '@joinery/test-servers/cloudflare-limits'
import type { ObjectStorage, R2Bucket } from '../../src/durable-object.ts'
import { collectTests, type Platform } from './suites.ts'

interface Env {
  readonly OBJECTS: { getByName(name: string): Pick<TestObject, 'fetch'> }
  readonly FILES: R2Bucket
}

function actionsOn(platform: Platform): Record<string, (input: never) => unknown> {
  return {
    test: ({ name, seed }: { name: string; seed?: number }) => collectTests(() => platform, seed).get(name)!(),
  }
}

export class TestObject {
  readonly #actions: ReturnType<typeof actionsOn>

  constructor({ storage }: { storage: ObjectStorage }, env: Env) {
    this.#actions = actionsOn({ storage, bucket: env.FILES, billed: enforceLimits(storage) })
  }

  async fetch(request: Request): Promise<Response> {
    try {
      const action = this.#actions[request.url.split('/').at(-1)!]!
      return Response.json((await action((await request.json()) as never)) ?? null)
    } catch (error) {
      return new Response(inspect(error), { status: 500 })
    }
  }
}

export default {
  fetch: (request: Request, env: Env): Promise<Response> =>
    env.OBJECTS.getByName(request.url.split('/').at(-2)!).fetch(request),
}
