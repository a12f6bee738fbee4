/** Serializable container addresses. An address also resolves to the copy that replaces a deleted container. */
import type { Container } from './container.ts'
import * as $ from './members.ts'
import type { Address } from './shared-edits.ts'
import type { Spec } from './spec.ts'

export function addressOf(container: Container): Address {
  const address: (string | number)[] = []
  for (let child = container; child[$.place].parent; child = child[$.place].parent) {
    const { parent, step } = child[$.place]
    address.push(child[$.tag], parent[$.stepName]?.(step) ?? step)
  }
  return address.reverse()
}

/** Resolves an address. With `schema`, also creates handles along the path, which graphs need for undo. */
export function follow(root: Container, address: Address, schema?: Spec): Container | undefined {
  let container: Container | undefined = root
  let spec = schema
  for (let i = 0; i < address.length && container; i += 2) {
    const step = `${address[i]}`
    const tag = Number(address[i + 1])
    container = container[$.childAt] ? container[$.childAt](step, tag) : container[$.find]?.(step, tag)
    spec = spec?.fields ? spec.fields[step] : spec?.inner?.[0]
    if (container && spec?.tag === tag) spec.handle(container)
  }
  return container
}
