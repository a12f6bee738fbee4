/** Reads secrets from files on every connect, so that they can be rotated while a command runs. */
import { readFileSync } from 'node:fs'
import { decodeText } from '@joinery/core/internal'
import type { Auth, Authenticator } from '@nats-io/transport-node'
import { UsageError } from '../../failures/failure.ts'

/**
 * Returns an authenticator that re-reads its file on every connect, falling back to the last valid secret.
 * @param make creates the authenticator; for an invalid secret, either `make` or its result must throw
 */
export function fromFile(option: string, path: string, make: (text: string) => Authenticator): Authenticator {
  let last: Authenticator
  const answer = (nonce?: string): Auth => {
    const text = secretOf(decodeText(readFileSync(path)))
    if (text === '') throw new Error('the file is empty')
    const authenticator = make(text)
    const auth = authenticator(nonce)
    last = authenticator
    return auth
  }
  check(option, path, answer)
  return (nonce) => {
    try {
      return answer(nonce)
    } catch {
      // Use the previous secret while the file is being replaced. If NATS rejects it, the agent logs the error.
      return last(nonce)
    }
  }
}

/** Normalizes line endings and trims the whitespace that editors may add. */
function secretOf(content: string): string {
  return content.replaceAll('\r\n', '\n').trim()
}

/** Throws `UsageError` if the secret file is unreadable or invalid, without revealing its content. */
function check(option: string, path: string, answer: Authenticator): void {
  try {
    answer('')
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException
    if (syscall !== undefined)
      throw new UsageError(`${option}: cannot read ${path}: ${message}`, 'Specify the path to a readable file.')
    throw new UsageError(
      `${option}: ${path} does not contain a valid secret`,
      'Use the file exactly as it was generated, in UTF-8 and with no extra content.',
    )
  }
}
