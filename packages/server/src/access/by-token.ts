/** Authentication by user tokens (JWT), in addition to the API keys in the store. */
import { ServerError } from '../errors.ts'
import type { Access } from './access.ts'
import type { SignOuts } from './sign-outs.ts'
import type { TokenOptions } from './token-options.ts'
import type { Tokens } from './tokens.ts'

/** Header, claims and signature of a JSON Web Token. API keys have no dots. */
const tokenShape = /^[\w-]+\.[\w-]+\.[\w-]+$/

export interface TokenAccessOptions extends Pick<TokenOptions, 'optional'> {
  readonly signOuts?: Pick<SignOuts, 'concerns' | 'recordToken'> | undefined
}

/** Authenticates clients by token. Clients that send no token are delegated to `keys`. */
export function accessByToken(
  keys: Access,
  tokens: Tokens,
  { optional = false, signOuts }: TokenAccessOptions = {},
): Access {
  return {
    isOpen: () => optional && keys.isOpen(),
    cookies: false,
    async admit(claim, sender) {
      const credential = claim.key ?? claim.bearer
      if (credential !== undefined && tokenShape.test(credential)) {
        const person = await tokens.admit(credential)
        if (signOuts?.concerns(person, 0)) {
          throw new ServerError('UNAUTHENTICATED', 'the user was signed out after the token was issued', {
            words: AGAIN,
          })
        }
        if (claim.tenant !== undefined && claim.tenant !== person.tenant) {
          throw new ServerError('FORBIDDEN', `the token does not belong to tenant ${JSON.stringify(claim.tenant)}`, {
            words: OTHER_TENANT,
          })
        }
        await signOuts?.recordToken?.(person)
        return person
      }
      // `keys.admit` accepts every client while no API keys exist, and otherwise would ask a person for a key.
      if (!optional && (keys.isOpen() || !credential?.startsWith('jk_'))) {
        throw new ServerError('UNAUTHENTICATED', credential ? NOT_A_TOKEN : 'a token or an API key is required', {
          words: SIGN_IN,
        })
      }
      return keys.admit({ ...claim, key: credential }, sender)
    },
    admits: (key) => key === undefined || keys.admits(key),
    watch: (onChange) => keys.watch(onChange),
  }
}

const NOT_A_TOKEN = 'the credential is not a JSON Web Token: check it for a prefix or white space'
const SIGN_IN = {
  title: 'You are not signed in',
  advice: 'Send a token as Authorization: Bearer, or an API key for this tenant in X-API-Key.',
}
const AGAIN = { title: 'You were signed out', advice: 'Sign in again, and send the new token.' }
const OTHER_TENANT = {
  title: 'The token belongs to another tenant',
  advice: 'Use the tenant that the token was issued for.',
}
