import { browserStorage, deviceId } from '@joinery/client/browser'
import { account, readToken } from './account.ts'

/** Returns the node id of an application beside the lists. People who share a browser are different devices. */
export async function nodeIdFor(app: string): Promise<string> {
  const browserId = await deviceId(`${app}-device`)
  return account === undefined ? browserId : `${account.id}/${browserId}`
}

/** Returns the options for the client of such an application. It has the same users, and its own storage. */
export function clientOptions(app: string, nodeId: string) {
  return {
    url: location.origin,
    tenant: account === undefined ? 'todo' : 'people',
    nodeId,
    ...(account && { auth: readToken, user: account.id }),
    storage: browserStorage({ name: account === undefined ? `joinery-${app}` : `joinery-${app}-${account.id}` }),
    limits: { connectRetryMsMax: 8000 },
  }
}
