import { Copies } from '@joinery/sync/tokens'
import { internalsOf, type NodeParts } from '../node-parts.ts'
import type { JoineryNode } from '../types.ts'
import { Waiters } from './waiters.ts'

/** What all operations with tokens on one node share. */
export interface TokenHost {
  readonly node: JoineryNode
  readonly parts: NodeParts
  readonly copies: Copies
  readonly waiters: Waiters
}

const hosts = new WeakMap<JoineryNode, TokenHost>()

export function hostOf(node: JoineryNode): TokenHost {
  const known = hosts.get(node)
  if (known !== undefined) return known
  const { parts, engine } = internalsOf(node)
  const host = { node, parts, copies: new Copies(engine), waiters: new Waiters(node, parts.options.scheduler) }
  hosts.set(node, host)
  return host
}
