import type { ClientContext } from './context.ts'

/** Returns why the server has refused a fixed key. Without a function that returns another, the client gives up. */
export function refusalOfKey({ session, identity }: Pick<ClientContext, 'session' | 'identity'>): string | undefined {
  const { code, message } = session.goodbye ?? {}
  return code === 'unauthenticated' && typeof identity.auth !== 'function' ? message : undefined
}
