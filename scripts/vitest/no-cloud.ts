/** Keeps tests, and the programs that they start, away from the developer's AWS account and from metadata services. */
import { devNull } from 'node:os'

export function leaveCloud(): void {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) Reflect.deleteProperty(process.env, name)
  Object.assign(process.env, {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
    // `fetch` refuses this port without connecting.
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
  })
}
