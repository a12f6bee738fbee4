/** The Worker under test. `POST /OBJECT/ACTION` calls an action of that object with the JSON body. */
import { inspect } from 'node:util'
import type { Store } from '@joinery/sync'
import { enforceLimits } from '@joinery/test-servers/cloudflare-limits'
import { durableObjectStore, type ObjectStorage, type R2Bucket } from '../../src/durable-object.ts'
import { append, begin, docAt } from '../../src/testing/case.ts'
import type { Platform } from './cases.ts'
import { checkDump, writeDump } from './golden.ts'
import { noise } from './noise.ts'
import { collectTests } from './suites.ts'

interface Env {
  readonly OBJECTS: { getByName(name: string): Pick<TestObject, 'fetch'> }
  readonly FILES: R2Bucket
}

function actionsOn(platform: Platform): Record<string, (input: never) => unknown> {
  let opening: Promise<Store> | undefined
  const open = () => (opening ??= durableObjectStore(platform.storage))
  return {
    async append(id: string) {
      const store = await open()
      const head = await store.head(docAt(id))
      const commit = head ? append(head.key, head.version) : begin(docAt(id))
      const change = noise(commit.expectedVersion % 8 === 2 ? 1_100_000 : 100)
      return (await store.commit({ ...commit, entries: [{ change, attributes: '' }] }))[0]!.version
    },
    count: async (id: string) => (await (await open()).log(docAt(id), { after: 0, limit: 1_000 })).length,
    writeDump: () => writeDump(platform.storage),
    checkDump: (dump: string) => checkDump(platform.storage, dump),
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
