/** No request stalls or ends a server with a small heap. `JOINERY_SEED` chooses other sizes and contents. */
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { seededRandom } from '@joinery/testing'
import { expect, onTestFinished, test } from 'vitest'
import { type Request, scenarios } from './demanding-requests.ts'
import { serve } from './joinery.ts'

const SEED = Number(process.env.JOINERY_SEED ?? 1)
const RANDOM_ROUNDS = process.env.JOINERY_SOAK ? 30 : 1
const CPU_MS_MAX = 1000

/** Makes the server answer a signal with the CPU time of its main thread. */
const METER = `process.on('SIGUSR2', () => {
  const { user, system } = process.threadCpuUsage()
  process.stdout.write('cpu ' + (user + system) / 1000 + '\\n')
})`

async function startServer() {
  const NODE_OPTIONS = `--max-old-space-size=256 --import=data:text/javascript,${encodeURIComponent(METER).replaceAll("'", '%27')}`
  const server = await serve(['--store', 'memory:', '--log-level', 'error'], { NODE_OPTIONS })
  onTestFinished(() => server.signal('SIGKILL'))
  async function cpuMs(): Promise<number> {
    server.signal('SIGUSR2')
    const [line] = await once(server.child.stdout as NodeJS.ReadableStream, 'data')
    return Number(/cpu (\S+)/.exec(`${line}`)?.[1])
  }
  /** Each scenario has a tenant and a document, both named `id`. */
  async function send(id: string, { method, path, body, type = 'application/json' }: Request) {
    const response = await fetch(`${server.url}/v1/${path.replace('DOC', `docs/${id}`)}`, {
      method,
      headers: { 'X-Tenant-ID': id, 'X-Node-ID': 'test', 'Content-Type': type },
      body: body?.replaceAll('PREFIX', id) ?? null,
    })
    return { status: response.status, text: await response.text() }
  }
  async function stateOf(id: string): Promise<string> {
    const [document, schemas] = await Promise.all(['DOC', 'schemas'].map((path) => send(id, { method: 'GET', path })))
    return hash('sha256', `${document?.status === 200 ? document.text : document?.status}${schemas?.text}`)
  }
  async function check(id: string, request: Request, label: string) {
    const before = await stateOf(id)
    const fromMs = await cpuMs()
    const { status, text } = await send(id, request).catch((cause: unknown) => {
      throw new Error(`${label}: no answer\n${server.stderr().slice(0, 2000)}`, { cause })
    })
    const answer = { label, status, cpuMs: (await cpuMs()) - fromMs }
    expect(status, `${label}: ${text.slice(0, 300)}`).toBeLessThan(500)
    if (status < 400) return answer
    expect(text, label).not.toContain('call stack')
    expect(await stateOf(id), label).toBe(before)
    return answer
  }
  return async function play(id: string, requests: readonly Request[], label: string) {
    const answers = []
    for (const [step, request] of requests.entries())
      answers.push(await check(id, request, `${label}, request ${step}`))
    // The memory store keeps its content in the same process.
    await send(id, { method: 'DELETE', path: 'DOC' })
    return answers
  }
}

test.each(Object.entries(scenarios))(
  'generated %s are answered or refused within a second of CPU time, and a refusal changes nothing',
  async (kind, all) => {
    const play = await startServer()
    const random = seededRandom(SEED)
    const sizes = [
      () => 1,
      (max: number) => max,
      // Between a hundredth and the maximum, where the limits lie.
      ...Array.from(
        { length: RANDOM_ROUNDS },
        () => (max: number) => Math.ceil(max / 10 ** (random.below(2000) / 1000)),
      ),
    ]
    const statuses = new Set<number>()
    for (const [round, size] of sizes.entries()) {
      for (const [index, [name, scenario]] of Object.entries(all).entries()) {
        const [id, label] = [`${kind}-${round}-${index}`, `${name}, round ${round}, seed ${SEED}`]
        const requests = scenario(size, random)
        let answers = await play(id, requests, label)
        // A measurement also includes compiling, and collecting the garbage of earlier requests.
        if (answers.some(({ cpuMs }) => cpuMs >= CPU_MS_MAX)) answers = await play(`${id}-again`, requests, label)
        for (const answer of answers) {
          expect(answer.cpuMs, answer.label).toBeLessThan(CPU_MS_MAX)
          statuses.add(answer.status)
        }
      }
    }
    expect(statuses).toContain(200)
    expect(statuses).toContain(kind === 'queries' ? 400 : 413)
  },
)
