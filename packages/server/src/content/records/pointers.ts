/** Resolves JSON Pointers (RFC 6901) and path steps in containers of any type. */
import { Container, type JsonValue, Rga, Tree } from '@joinery/core'
import { childOf, type Found } from '@joinery/core/internal'
import { pointerTokens } from '@joinery/sync/internal'
import { type Past, refuse } from './context.ts'

export function tokensOf(pointer: JsonValue | undefined): string[] {
  return typeof pointer === 'string' ? pointerTokens(pointer) : []
}

/** Returns the child container selected by one path segment: a field name, key, index or id. */
export function childAt(parent: Found, step: JsonValue): Container | undefined {
  if (!(parent instanceof Container)) return undefined
  if (!(parent instanceof Rga)) return typeof step === 'string' ? childOf(parent, step) : undefined
  const index = typeof step === 'string' ? parent.indexOf(step) : step
  const isInside = typeof index === 'number' && Number.isInteger(index) && index >= 0 && index < parent.length
  return isInside ? childOf(parent, index) : undefined
}

/** Like `childAt`, for a JSON Pointer token. Does not enter trees, which pointers treat as plain arrays. */
export function childAtToken(parent: Found, token: string): Container | undefined {
  return parent instanceof Tree ? undefined : childAt(parent, parent instanceof Rga ? Number(token) : token)
}

/** Maps a pointer's list indices to the current version. Throws `PRECONDITION_FAILED` for a deleted element. */
export function presentPointer(root: Container, pointer: string, past: Past): string {
  const parts = pointer.split('/')
  let at: Container | undefined = root
  for (const [depth, token] of tokensOf(pointer).entries()) {
    const index: number | undefined = at instanceof Rga ? presentIndex(at, token, pointer, past) : undefined
    if (index !== undefined) parts[depth + 1] = `${index}`
    at = childAtToken(at, `${index ?? token}`)
  }
  return parts.join('/')
}

function presentIndex(list: Rga, token: string, pointer: string, past: Past): number | undefined {
  const seen = /^(?:0|[1-9]\d*)$/.test(token) ? past.find(list) : undefined
  if (!(seen instanceof Rga)) return undefined
  if (Number(token) >= seen.length)
    refuse('POSITION_INVALID', `"${pointer}" is out of range for an array of length ${seen.length}`)
  const index = list.indexOf(seen.idAt(Number(token)))
  return index ?? refuse('PRECONDITION_FAILED', `the element at "${pointer}" was deleted after the version in "since"`)
}

export function containerAt(root: Container | undefined, tokens: readonly string[]): Container | undefined {
  return tokens.reduce<Container | undefined>(childAtToken, root)
}
