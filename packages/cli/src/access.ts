/** `joinery access set|ls|rm|explain`: manages a tenant's access rules through the HTTP API of a running server. */

import type { Environment } from './environment.ts'
import { UsageError } from './failure.ts'
import { type HostApi, HostRefusal, hostApi } from './host-api.ts'
import { printLine } from './output.ts'
import { row } from './printable.ts'

export interface AccessOptions {
  readonly url: string
  readonly tenant: string
  /** The API key. Read only from the environment, because other users of the machine can see command lines. */
  readonly key: string | undefined
  readonly json: boolean
}

interface RuleKey {
  readonly documents: string
  readonly who: string
}

interface Rule extends RuleKey {
  readonly role: string
  readonly fields?: Readonly<Record<string, string>>
}

interface Rules {
  readonly rules: readonly Rule[]
}

interface Question {
  readonly who: string
  readonly action: string
  readonly document: string
  readonly groups: string | undefined
  readonly field: string | undefined
}

interface Decision {
  readonly allowed: boolean
  readonly reason: string
}

const RULES = '/v1/access/rules'

export async function setRule(rule: Rule, options: AccessOptions, { stdout }: Environment): Promise<void> {
  print(await askServer(options, (api, headers) => api.send<Rules>('PUT', RULES, rule, headers)), options, stdout)
}

export function readRules(options: AccessOptions): Promise<Rules> {
  return askServer(options, (api, headers) => api.get<Rules>(RULES, {}, headers))
}

export async function listRules(options: AccessOptions, { stdout }: Environment): Promise<void> {
  print(await readRules(options), options, stdout)
}

export async function removeRule(key: RuleKey, options: AccessOptions, { stdout }: Environment): Promise<void> {
  const path = `${RULES}?${new URLSearchParams({ ...key })}`
  print(
    await askServer(options, (api, headers) => api.send<Rules>('DELETE', path, undefined, headers)),
    options,
    stdout,
  )
}

export function decide(question: Question, options: AccessOptions): Promise<Decision> {
  return askServer(options, (api, headers) => api.get<Decision>('/v1/access/explain', { ...question }, headers))
}

export async function explain(question: Question, options: AccessOptions, { stdout }: Environment): Promise<void> {
  const answer = await decide(question, options)
  printLine(stdout, options.json ? answer : row(answer.allowed ? 'yes' : 'no', answer.reason))
}

function print({ rules }: Rules, { json }: AccessOptions, stdout: Environment['stdout']): void {
  if (json) {
    printLine(stdout, rules)
    return
  }
  for (const { documents, who, role, fields = {} } of rules) {
    const needed = Object.entries(fields).map(([name, needs]) => `${name}=${needs}`)
    printLine(stdout, row(documents, who, role, ...needed))
  }
}

/** Sends a request to the server and converts an error response into a `UsageError`. */
export async function askServer<A>(
  { url, tenant, key }: AccessOptions,
  request: (api: HostApi, headers: Readonly<Record<string, string>>) => Promise<A>,
): Promise<A> {
  const advice = 'Start a server with joinery serve, or point to a running one with --url.'
  const headers = { 'X-Tenant-ID': Buffer.from(tenant).toString('latin1'), 'X-Node-ID': 'joinery-access' }
  try {
    return await request(hostApi({ url, key, advice }), headers)
  } catch (error) {
    throw error instanceof HostRefusal ? new UsageError(`${error.message} (${error.code})`, error.advice) : error
  }
}
