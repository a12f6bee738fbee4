/** Finds the keys that sign requests to a bucket. */
import { loadDriver } from '../common/driver.ts'
import type { Variables } from './s3-url.ts'
import { refuseFilesUrl } from './url-refusal.ts'

export interface Keys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
}

/** Returns the current keys: the same object until they are renewed. */
export type KeySource = () => Promise<Keys>

/**
 * Takes the keys in `variables`, or else asks AWS's providers, which read the process's own environment. They know
 * profiles and the roles of containers and instances, and renew temporary keys. Throws if there are no keys.
 */
export async function openKeySource(variables: Variables): Promise<KeySource> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN: token } = variables
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey, ...(token && { sessionToken: token }) }
    return async () => keys
  }
  const advice = 'Set both variables, or give the container or instance a role that may use the bucket.'
  // Half a key is a mistake, and must not lead to the rights of the machine's role.
  if (accessKeyId || secretAccessKey) refuseFilesUrl('set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY', advice)
  const { defaultProvider } = await loadDriver(
    '@aws-sdk/credential-provider-node',
    () => import('@aws-sdk/credential-provider-node'),
  )
  const source = defaultProvider()
  await source().catch((cause: Error) => {
    const needed = 'S3 storage requires AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role'
    refuseFilesUrl(`${needed} (${cause.message})`, advice, { cause })
  })
  return source
}
