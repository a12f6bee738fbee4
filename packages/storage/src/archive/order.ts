import { compareUtf8 } from '@joinery/core'
import type { StoreItem } from './items.ts'

/** Checks that items arrive in store order, without duplicates. */
export class Order {
  #last: readonly string[] = []

  /** Records an item. Returns false unless it sorts after the previous one. */
  take(item: StoreItem): boolean {
    const place = placeOf(item)
    const comes = compare(place, this.#last) > 0
    this.#last = place
    return comes
  }
}

/** Returns an item's sort key. Within a tenant, documents precede receipts. Values come last. */
function placeOf(item: StoreItem): readonly string[] {
  switch (item.type) {
    case 'document':
      return ['tenant', item.document.head.key.tenant, 'document', item.document.head.key.id]
    case 'receipt':
      return ['tenant', item.receipt.tenant, 'receipt', item.receipt.scope, item.receipt.key]
    case 'value':
      return ['value', item.name]
  }
}

function compare(a: readonly string[], b: readonly string[]): number {
  for (const [i, part] of a.entries()) {
    const other = b[i]
    if (other === undefined) return 1
    const order = compareUtf8(part, other)
    if (order !== 0) return order
  }
  return a.length - b.length
}
