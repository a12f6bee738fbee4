/** `joinery access set|ls|rm|explain`: manages a tenant's access rules through the HTTP API of a running server. */

import type { Explanation, RuleKey } from '@joinery/server/internal'
import type { Environment } from './environment.ts'
import { UsageError } from './failure.ts'
import { type HostApi, type HostRefusal, hostApi } from './host-api.ts'
import { printLine } from './output.ts'
import { row } from './printable.ts'

export interface AccessOptions {
  readonly url: string
  readonly tenant: string
  /** The API key. Read only from the environment, because other users of the machine can see command lines. */
  readonly key: string | undefined
  /** A user's bearer token, used instead of a key. */
  readonly token?: string | undefined
  readonly json: boolean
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

const RULES = '/v1/access/rules'

export async function setRule(rule: Rule, options: AccessOptions, { stdout }: Environment): Promise<void> {
  print(await serverApi(options).send<Rules>('PUT', RULES, rule), options, stdout)
}

export function readRules(options: AccessOptions): Promise<Rules> {
  return serverApi(options).get<Rules>(RULES)
}

export async function listRules(options: AccessOptions, { stdout }: Environment): Promise<void> {
  print(await readRules(options), options, stdout)
}

export async function removeRule(key: RuleKey, options: AccessOptions, { stdout }: Environment): Promise<void> {
  const path = `${RULES}?${new URLSearchParams({ ...key })}`
  print(await serverApi(options).send<Rules>('DELETE', path), options, stdout)
}

export function decide(question: Question, options: AccessOptions): Promise<Explanation> {
  return serverApi(options).get<Explanation>('/v1/access/explain', { ...question })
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

/** Returns a client for one tenant of a sync server. It throws error responses as `UsageError`. */
export function serverApi(options: AccessOptions, node = 'joinery-access', unreachable?: string): HostApi {
  const { url, tenant, key, token } = options
  const advice = 'Start a server with joinery serve, or point to a running one with --url.'
  const headers = {
    'X-Tenant-ID': Buffer.from(tenant).toString('latin1'),
    'X-Node-ID': node,
    ...(token !== undefined && { Authorization: `Bearer ${token}` }),
  }
  const mapRefusal = (error: HostRefusal) => new UsageError(`${error.message} (${error.code})`, error.advice)
  return hostApi({ url, key, advice }, { headers, unreachable, mapRefusal })
}
