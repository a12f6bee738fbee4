/** Requests of a page to its node. The API key is kept in memory only, until the page is closed. */

/** The node requires an API key, or rejects the current one. */
export class KeyNeeded extends Error {}

interface Problem {
  readonly title: string
  readonly detail: string
  readonly status?: number
  readonly code?: string
}

/** An error that the node returned. */
export class Refused extends Error {
  readonly title: string
  /** Undefined if a proxy answered instead of the node. */
  readonly status: number | undefined
  readonly code: string | undefined

  constructor({ title, detail, status, code }: Problem) {
    super(detail)
    this.title = title
    this.status = status
    this.code = code
  }
}

let key = ''

export function rememberKey(next: string): void {
  key = next
}

export function hasKey(): boolean {
  return key !== ''
}

async function request(path: string, init: RequestInit = {}): Promise<Response> {
  const headers = { ...(init.body !== undefined && { 'content-type': 'application/json' }) }
  // A redirect could take the key to another origin, or turn a write into a GET.
  const response = await fetch(path, {
    ...init,
    redirect: 'manual',
    headers: key === '' ? headers : { ...headers, 'x-api-key': key },
  })
  if (!response.ok) throw await refusalIn(response)
  return response
}

/**
 * A proxy between the page and its node may answer in JSON as well, so the type of the problem decides whether the node
 * answered.
 */
async function refusalIn(response: Response): Promise<Refused | KeyNeeded> {
  const body: unknown = await response.json().catch(() => {
    // A body that is not JSON comes from a proxy, which is reported below.
  })
  const problem = (body ?? {}) as Problem & { type?: unknown }
  const isOurs = problem.type === `urn:joinery:error:${problem.code}`
  if (isOurs) return response.status === 401 ? new KeyNeeded() : new Refused(problem)
  return new Refused({ title: 'Node not reachable', detail: `a proxy answered with status ${response.status}` })
}

export async function get<T>(path: string, signal?: AbortSignal): Promise<T> {
  return (await (await request(path, signal && { signal })).json()) as T
}

export async function send<T>(method: 'POST' | 'PUT' | 'DELETE', path: string, body?: object): Promise<T> {
  return (await (await request(path, { method, ...(body && { body: JSON.stringify(body) }) })).json()) as T
}

/** Adds the parameters that are not empty. */
export function withQuery(path: string, query: Readonly<Record<string, string>>): string {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== ''))
  return search.size === 0 ? path : `${path}?${search}`
}

/** Hosts send a keep-alive comment every 15 s. After this time without one, the connection is lost. */
const SILENT_MS = 40_000

export interface Following {
  readonly onOpen: () => void
  readonly onEvent: () => void
  readonly signal: AbortSignal
}

/** Reports every event of a stream until the signal aborts, the stream ends or the connection is lost. */
export async function follow(path: string, { onOpen, onEvent, signal }: Following): Promise<void> {
  const silence = new AbortController()
  let timer: ReturnType<typeof setTimeout> | undefined
  const restartTimer = (): void => {
    clearTimeout(timer)
    timer = setTimeout(() => silence.abort(), SILENT_MS)
  }
  try {
    restartTimer()
    const response = await request(path, { signal: AbortSignal.any([signal, silence.signal]) })
    onOpen()
    const reader = (response.body as ReadableStream<Uint8Array>).getReader()
    const decoder = new TextDecoder()
    let text = ''
    for (;;) {
      const { done, value } = await reader.read()
      if (done) return
      restartTimer()
      const frames = (text + decoder.decode(value, { stream: true })).split('\n\n')
      text = frames.pop() ?? ''
      if (frames.some((frame) => frame.startsWith('event: '))) onEvent()
    }
  } finally {
    clearTimeout(timer)
  }
}
