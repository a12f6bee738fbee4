/**
 * Checks the options of `createSyncServer` and `syncObject`. An unknown name or a wrong type stops the start, because
 * a server that ignores a misspelt `policy` runs without the protection that it was given.
 */
import { sessionLimits } from '@joinery/sync'
import type { TokenOptions } from './access/token-options.ts'
import { serviceLimits } from './documents/limits.ts'
import type { SyncServerOptions } from './embedded/options.ts'
import { fileLimits } from './features/files/limits.ts'
import { historyLimits } from './features/history/limits.ts'
import { type WebRtcOptions, webRtcProblem } from './features/signalling/ice.ts'
import { webhookLimits } from './features/webhooks/limits.ts'
import { defaultServerLimits } from './limits.ts'

/** Throws `TypeError` unless the value suits the option. The message never quotes the value, which may be a secret. */
export type Check = (value: unknown, name: string) => void
export type Checks<Options> = Readonly<Record<keyof Options, Check>>

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const isText = (value: unknown): value is string => typeof value === 'string'

export function must(expected: string, isValid: (value: unknown) => boolean): Check {
  return (value, name) => {
    if (!isValid(value)) throw new TypeError(`option "${name}" must be ${expected}`)
  }
}

export const text: Check = must('a string', isText)
export const flag: Check = must('true or false', (value) => typeof value === 'boolean')
export const amount: Check = must('a number that is not negative', (value) => typeof value === 'number' && value >= 0)
export const object: Check = must('an object', isObject)
const callback = must('a function', (value) => typeof value === 'function')
const texts = must('an array of strings', (value) => Array.isArray(value) && value.every(isText))

export function oneOf(...choices: readonly string[]): Check {
  return must(choices.join(' or '), (value) => isText(value) && choices.includes(value))
}

export function group(checks: Readonly<Record<string, Check>>): Check {
  return (value, name) => {
    object(value, name)
    checkEach(value as object, checks, `${name}.`)
  }
}

/** Checks every option that has a value, including inherited ones such as the methods of a class. */
export function checkEach(options: object, checks: Readonly<Record<string, Check>>, prefix = ''): void {
  for (const name in options) {
    if (!Object.hasOwn(checks, name)) throw new TypeError(`unknown option "${prefix}${name}"`)
  }
  for (const [name, check] of Object.entries(checks)) {
    const value: unknown = Reflect.get(options, name)
    if (value !== undefined) check(value, prefix + name)
  }
}

function limits(defaults: object): Check {
  const checkGroup = group(Object.fromEntries(Object.keys(defaults).map((name) => [name, amount])))
  return (given, name) => {
    checkGroup(given, name)
    // Limits are spread over their defaults, where `undefined` would remove one.
    for (const [limit, value] of Object.entries(given as object)) amount(value, `${name}.${limit}`)
  }
}

const webRtcGroup = group({
  iceServers: texts,
  turnSecret: text,
  issueIceServers: callback,
} satisfies Checks<WebRtcOptions>)

function webrtc(value: unknown, name: string): void {
  if (value === false) return
  const problem = isObject(value) ? webRtcProblem(value) : 'expected an object or false'
  if (problem !== undefined) throw new TypeError(`option "${name}": ${problem}`)
  webRtcGroup(value, name)
}

export const tokenChecks: Checks<Omit<TokenOptions, 'optional'>> = {
  jwks: must('a string or a URL', (value) => isText(value) || value instanceof URL),
  secret: must('a string or a Uint8Array', (value) => isText(value) || value instanceof Uint8Array),
  issuer: text,
  audience: text,
  otherAudiences: texts,
  tenant: text,
  tenantClaim: text,
  userClaim: text,
  groupsClaim: text,
  roleClaim: text,
  backdatedSeconds: amount,
}

type NodeOption =
  | 'store'
  | 'files'
  | 'path'
  | 'console'
  | 'insecure'
  | 'tokens'
  | 'peers'
  | 'schemas'
  | 'audit'
  | 'logger'
  | 'traces'
  | 'tracer'

/** The options that mean the same on Node.js and on Cloudflare. */
export const commonChecks: Checks<Omit<SyncServerOptions, NodeOption>> = {
  authenticate: callback,
  policy: callback,
  allowOrigins: texts,
  webrtc,
  privateWebhooks: flag,
  webhookGone: oneOf('disable', 'retry'),
  limits: limits(defaultServerLimits),
  serviceLimits: limits(serviceLimits),
  sessionLimits: limits(sessionLimits),
  fileLimits: limits(fileLimits),
  historyLimits: limits(historyLimits),
  webhookLimits: limits(webhookLimits),
}

export function requireOneSignIn({
  tokens,
  authenticate,
}: {
  readonly tokens?: unknown
  readonly authenticate?: unknown
}): void {
  if (tokens && authenticate) throw new TypeError('pass either `tokens` or `authenticate`, not both')
}
