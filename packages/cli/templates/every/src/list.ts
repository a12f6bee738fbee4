/** The shared document: its schema, and functions to read and change it. */
import { defineSchema, type HandleOf, list, lww, struct, text } from 'joinery'

/** Types determine how concurrent edits merge: `text` keeps everyone's typing, and `lww` keeps the last write. */
export const schema = defineSchema({
  title: text(),
  items: list(struct({ name: text(), done: lww<boolean>() })),
})

type List = HandleOf<typeof schema>

export interface Item {
  readonly id: string
  readonly name: string
  readonly done: boolean
}

export function itemsOf({ items }: List): Item[] {
  return items.map(({ id, name, done }) => ({ id, name: name.toString(), done: done.value ?? false }))
}

/** Finds an item by its id, which stays the same when others add or remove items. */
export function itemOf({ items }: List, id: string) {
  return items.byId(id)
}

export function addItem({ items }: List, name: string): void {
  items.create({ name })
}

export function removeItem({ items }: List, id: string): void {
  items.deleteById(id)
}
