/**
 * The phases of a session's connection. It can be lost in any of them.
 *
 *     offline -> connecting -> online -> parked -> waking -> greeting -> online
 *
 * `waking` awaits the credential, and `greeting` the server. The session counts as online while it has a `welcome`.
 */
import type { Welcome } from '../wire/frames.ts'
import type { Link } from '../wire/link.ts'

export type LinkState =
  | { readonly phase: 'offline'; readonly link?: never; readonly welcome?: never }
  | { readonly phase: 'connecting'; readonly link: Link; readonly welcome?: never }
  | { readonly phase: 'online' | 'parked' | 'waking' | 'greeting'; readonly link: Link; readonly welcome: Welcome }

/** Returns the state after a step on the current link. Without a link or a welcome, there is no step to take. */
export function advance(
  state: LinkState,
  phase: Exclude<LinkState['phase'], 'offline' | 'connecting'>,
  welcome: Welcome | undefined = state.welcome,
): LinkState {
  return state.link && welcome ? { phase, link: state.link, welcome } : state
}
