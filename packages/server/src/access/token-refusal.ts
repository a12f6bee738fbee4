/** Errors for rejected tokens. The messages help to debug the sign-in setup but reveal no configuration. */
import { errors } from 'jose'
import { ServerError } from '../errors.ts'
import { NoKeySet } from './key-set.ts'

const SIGN_IN = { title: 'The token is not valid', advice: 'Sign in again, and send the new token.' }

export function refusalFor(reason: string, cause?: unknown): ServerError {
  return new ServerError('UNAUTHENTICATED', `the token was refused: ${reason}`, { words: SIGN_IN, cause })
}

/** Returns the error for a claim that is missing or differs from the configured value. */
export function unexpectedClaim(claim: string, found: unknown): ServerError {
  return refusalFor(claimReason(claim, found === undefined))
}

/** Converts a token verification error to a `ServerError`. Returns other errors unchanged. */
export function asRefusal(error: unknown): unknown {
  if (error instanceof NoKeySet) {
    return new ServerError('POLICY_UNAVAILABLE', 'token verification is temporarily unavailable', { cause: error })
  }
  return error instanceof errors.JOSEError ? refusalFor(reasonOf(error), error) : error
}

/** Returns the `nbf` of a correctly signed token that was rejected because it is not valid yet. */
export function notYetValid(error: unknown): number | undefined {
  if (!(error instanceof errors.JWTClaimValidationFailed)) return undefined
  return error.claim === 'nbf' && error.reason === 'check_failed' ? error.payload.nbf : undefined
}

function claimReason(claim: string, isMissing: boolean): string {
  return `"${claim}" is ${isMissing ? 'missing' : 'not what this server expects'}`
}

function reasonOf(error: errors.JOSEError): string {
  if (error instanceof errors.JWTExpired) return 'it has expired'
  if (notYetValid(error) !== undefined) {
    return 'it is not valid yet ("nbf"): check the clocks of the sign-in service and of this server'
  }
  if (error instanceof errors.JWTClaimValidationFailed) return claimReason(error.claim, error.reason === 'missing')
  if (error instanceof errors.JWKSNoMatchingKey) return 'it was signed with an unknown key'
  if (error instanceof errors.JWKSMultipleMatchingKeys) return 'it has no key id ("kid") that identifies a single key'
  if (error instanceof errors.JOSEAlgNotAllowed) return 'its algorithm is not allowed'
  return 'it is malformed, or its signature is invalid'
}
