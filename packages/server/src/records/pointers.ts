/** JSON Pointers (RFC 6901), and the steps of paths, in containers of any type. */
import { Container, type JsonValue, Rga, Tree } from '@joinery/core'
import { childOf, type Found } from '@joinery/core/internal'

export function tokensOf(pointer: JsonValue | undefined): string[] {
  const [, ...tokens] = typeof pointer === 'string' ? pointer.split('/') : []
  return tokens.map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'))
}

/** The container at a step of a `path`: a name, a key, an index or an id. */
export function childAt(parent: Found, step: JsonValue): Container | undefined {
  if (!(parent instanceof Container)) return undefined
  if (!(parent instanceof Rga)) return typeof step === 'string' ? childOf(parent, step) : undefined
  const index = typeof step === 'string' ? parent.indexOf(step) : step
  const isInside = typeof index === 'number' && Number.isInteger(index) && index >= 0 && index < parent.length
  return isInside ? childOf(parent, index) : undefined
}

/** The same for a token of a pointer, which sees a tree as plain arrays. */
export function childAtToken(parent: Found, token: string): Container | undefined {
  return parent instanceof Tree ? undefined : childAt(parent, parent instanceof Rga ? Number(token) : token)
}

export function containerAt(root: Container | undefined, tokens: readonly string[]): Container | undefined {
  return tokens.reduce<Container | undefined>(childAtToken, root)
}
