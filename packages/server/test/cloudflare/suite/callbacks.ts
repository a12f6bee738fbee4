/** Serves a test's `policy` and `authenticate` on loopback, since a closure cannot move into the Worker. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { arrayBuffer } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import type { Claim } from '../../../src/access/access.ts'
import type { Authenticate } from '../../../src/access/authenticate.ts'
import { decodeAdminMessages, encodeAdminMessage } from '../../../src/cloudflare/admin/wire.ts'
import type { PolicyRequest, PreviewingPolicy, WritePreview } from '../../../src/policy/policy.ts'

export interface Reply {
  readonly result?: unknown
  readonly error?: string
  /** The policy has called `preview()`. The Worker repeats the call with the preview. */
  readonly needsPreview?: boolean
}

async function serve<Message>(handle: (message: Message) => Promise<Reply>): Promise<string> {
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const reply = await arrayBuffer(request)
      .then((body) => handle(decodeAdminMessages(body)[0] as Message))
      .catch((error: unknown) => ({ error: String(error) }))
    response.end(encodeAdminMessage(reply))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

export function serveAuthenticate(authenticate: Authenticate): Promise<string> {
  return serve(async ({ url, headers, claim }: { url: string; headers: [string, string][]; claim: Claim }) => {
    const encoded = headers.map(([name, value]): [string, string] => [name, Buffer.from(value).toString('latin1')])
    return { result: await authenticate(new Request(url, { headers: encoded }), claim) }
  })
}

export function servePolicy(policy: PreviewingPolicy): Promise<string> {
  return serve(
    ({ request, preview: given }: { request: PolicyRequest; preview?: WritePreview }) =>
      new Promise((resolve, reject) => {
        const preview = async () => given ?? new Promise<never>(() => resolve({ needsPreview: true }))
        const verdict = policy(request.action === 'write' ? { ...request, preview } : request)
        Promise.resolve(verdict).then((result) => resolve({ result }), reject)
      }),
  )
}
