/** Authentication by the application that embeds the server, with its own sessions, cookies or tokens. */
import { type BoundedLog, isUsableText, loggable } from '@joinery/http'
import { type Role, roles } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import type { ServerLimits } from '../limits.ts'
import { type Deadline, inTime } from '../policy/in-time.ts'
import type { Access, Admitted, Claim, Sender } from './access.ts'

/** An authenticated client. */
export interface Identity {
  /** The only tenant whose documents the client can access. */
  readonly tenant: string
  /** The only `nodeId` that the client may use. Without it, the client chooses one. */
  readonly node?: string | undefined
  /**
   * The user's id, the same on all of their devices. Grants refer to it as `user:ID`. If the property is present but
   * empty, the client is refused. For a back end that acts for the whole tenant, return only `tenant` and `node`.
   */
  readonly user?: string | undefined
  /** The groups that the user belongs to. Grants refer to them as `group:NAME`. */
  readonly groups?: readonly string[] | undefined
  /** The client's role in all documents of the tenant, in addition to roles from grants and rules. */
  readonly role?: Role | undefined
}

/** The values that `authenticate` may return for a client that is not signed in. */
export type Stranger = null | undefined | false

/**
 * Identifies the client; may be async. Called for every HTTP request, and every 5 minutes for an open WebSocket or
 * event stream, with the request that opened it. Pages cannot set headers on a WebSocket, so tokens arrive in
 * `claim.key`. If the callback throws, rejects or takes longer than `policyMsMax`, the client gets a retryable error.
 */
export type Authenticate = (request: Request, claim: Claim) => Identity | Stranger | Promise<Identity | Stranger>

export interface AuthenticatedAccessOptions extends Deadline {
  readonly authenticate: Authenticate
  readonly limits: Pick<ServerLimits, 'tenantIdBytesMax' | 'nodeIdBytesMax'>
  readonly log: BoundedLog
}

export function accessByCallback(options: AuthenticatedAccessOptions): Access {
  return {
    isOpen: () => false,
    cookies: true,
    async admit(claim, sender) {
      const identity = await ask(options, claim, sender)
      if (!identity) {
        throw new ServerError('UNAUTHENTICATED', 'you are not signed in', { words: SIGN_IN })
      }
      const { tenant, node } = identity
      requireSame('tenant', claim.tenant, tenant)
      if (node !== undefined) requireSame('node', claim.node, node)
      return admittedAs(identity)
    },
    admits: () => true,
    watch: () => () => {},
  }
}

function admittedAs({ tenant, node, user, groups, role }: Identity): Admitted {
  return {
    tenant,
    ...(node !== undefined && { node }),
    ...(user !== undefined && { subject: `user:${user}` }),
    ...(groups !== undefined && { groups }),
    ...(role !== undefined && { role }),
  }
}

const SIGN_IN = { title: 'Not signed in', advice: 'Sign in to the application, then try again.' }
const OTHER_IDENTITY = {
  title: 'Signed in under another identity',
  advice: 'Create the client with the tenant and nodeId of the signed-in user.',
}

function requireSame(what: 'tenant' | 'node', claimed: string | undefined, is: string): void {
  if (claimed === undefined || claimed === is) return
  const detail = `you are signed in as ${what} ${JSON.stringify(is)}, not ${JSON.stringify(claimed)}`
  throw new ServerError('FORBIDDEN', detail, { words: OTHER_IDENTITY })
}

async function ask(options: AuthenticatedAccessOptions, claim: Claim, sender: Sender): Promise<Identity | Stranger> {
  const { authenticate, limits, log } = options
  try {
    const answer = await inTime(Promise.resolve(authenticate(sender.request(), claim)), 'authenticate', options)
    if (!answer || ('user' in answer && (answer.user ?? '') === '')) return false
    requireUsable(answer, limits)
    requireDeliberate(answer)
    return answer
  } catch (error) {
    log.failed(error, { tenant: claim.tenant && loggable(claim.tenant) }, 'authenticate failed')
    throw new ServerError('POLICY_UNAVAILABLE', 'your sign-in cannot be checked right now')
  }
}

/** An identity without a user, groups or a role may do everything, which must not result from a misspelt property. */
function requireDeliberate(identity: Identity): void {
  if ((identity.user ?? identity.groups ?? identity.role) !== undefined) return
  const other = Object.keys(identity).find((name) => name !== 'tenant' && name !== 'node')
  if (other === undefined) return
  throw new ServerError('ID_INVALID', `authenticate must return "user" with "${other}", or only "tenant" and "node"`)
}

const GROUPS_MAX = 1000

function requireUsable(
  { tenant, node, user, groups = [], role = 'none' }: Identity,
  { tenantIdBytesMax, nodeIdBytesMax }: AuthenticatedAccessOptions['limits'],
): void {
  const isUsable = (value: unknown, bytesMax: number): boolean =>
    typeof value === 'string' && isUsableText(value, bytesMax)
  const isName = (value: unknown): boolean => isUsable(value, nodeIdBytesMax)
  if (!isUsable(tenant, tenantIdBytesMax) || (node !== undefined && !isName(node))) {
    throw new ServerError(
      'ID_INVALID',
      'authenticate must return { tenant } or { tenant, node }, both strings of 1 to 128 bytes',
    )
  }
  if (user !== undefined && !isName(user)) {
    throw new ServerError('ID_INVALID', 'authenticate must return the user id as a string of 1 to 128 bytes')
  }
  if (!Array.isArray(groups) || groups.length > GROUPS_MAX || !groups.every(isName)) {
    throw new ServerError('ID_INVALID', `authenticate must return at most ${GROUPS_MAX} groups, each of 1 to 128 bytes`)
  }
  if (!roles.includes(role))
    throw new ServerError('ID_INVALID', `authenticate must return a role that is one of ${roles.join(', ')}`)
}
