/** Validates webhook URLs. Host names are checked later, when they are resolved. */
import { WebhookError } from './errors.ts'
import { addressIn, isPublicAddress, PrivateAddress } from './public-address.ts'

export interface AddressRules {
  readonly unitsMax: number
  /** Allows URLs that point to this machine or to private networks. */
  readonly mayBePrivate: boolean | undefined
}

/** Returns the URL to store. Throws `WEBHOOK_URL` if it is invalid or not allowed. */
export function checkAddress(text: string, { unitsMax, mayBePrivate }: AddressRules): string {
  const refuse = (reason: string): never => {
    throw new WebhookError('WEBHOOK_URL', reason)
  }
  if (text.length > unitsMax) refuse(`the webhook URL has ${text.length} characters; the limit is ${unitsMax}`)
  if (!URL.canParse(text)) refuse('the webhook address is not a valid URL: expected https://HOST/PATH')
  const url = new URL(text)
  if (url.protocol !== 'http:' && url.protocol !== 'https:') refuse('the webhook URL must use http or https')
  if (url.username !== '' || url.password !== '') refuse('the webhook URL must not contain a user name or password')
  const address = addressIn(url)
  if (!mayBePrivate && address !== undefined && !isPublicAddress(address)) refuse(new PrivateAddress().message)
  // Parsing drops or encodes invisible characters. If there are any, store the URL as it will actually be requested.
  return /[\p{C}\s]/u.test(text) ? url.href : text
}
