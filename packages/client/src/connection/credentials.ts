/**
 * Calls the application's `auth`. A call that does not settle is reported and repeated, but never abandoned: it may be
 * waiting for a person to sign in.
 */
import { ClientError } from '@joinery/http-client/common'
import type { Timing } from '../local/retry.ts'
import type { AskKey } from './client-options.ts'

/** The timeout doubles with each repeated call, up to this multiple of `authTimeoutMs`. */
const WAIT_FACTOR_MAX = 8

interface CredentialsOptions extends Timing {
  readonly onChange: () => void
}

export class Credentials {
  readonly #options: CredentialsOptions
  #answer: Promise<string> | undefined
  #cancel: (() => void) | undefined
  /** Retries `auth`. Set only while an `auth` call is overdue. */
  again: (() => void) | undefined
  /** The timeout error, set only while an `auth` call is overdue. */
  error: ClientError | undefined

  constructor(options: CredentialsOptions) {
    this.#options = options
  }

  /** Resolves with the first key from any `auth` call; rejects if the first call fails. Callers share the promise. */
  ask(auth: AskKey): Promise<string> {
    const { host, limits, onChange } = this.#options
    const call = async (): Promise<string> => auth()
    this.#answer ??= new Promise<string>((resolve, reject) => {
      const again = (): void => {
        call().then(resolve, () => {
          // Ignore the error: a library may refuse a concurrent sign-in. The status reports the missing key.
        })
      }
      const wait = (factor: number): void => {
        this.#cancel = host.setTimer(limits.authTimeoutMs * factor, () => {
          this.error ??= new ClientError('CLIENT_UNAUTHENTICATED', '`auth` has not returned a key or token yet')
          this.again = again
          wait(Math.min(2 * factor, WAIT_FACTOR_MAX))
          again()
          onChange()
        })
      }
      wait(1)
      call().then(resolve, reject)
    }).finally(() => {
      this.stop()
      this.#answer = undefined
      this.error = undefined
      onChange()
    })
    return this.#answer
  }

  stop(): void {
    this.#cancel?.()
    this.again = undefined
  }
}
