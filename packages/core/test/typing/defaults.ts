/** The handles of fields with defaults always have a value. The fields remain optional when written. */

import { type Doc, defineSchema, list, lww, orMap, struct, text, tree } from '@joinery/core'
import { unset, withDefaults } from '@joinery/core/defaults'

type Status = 'open' | 'closed'
const plain = struct({ title: text(), status: lww<Status>(), owner: lww<string>() })
const card = withDefaults(plain, { status: 'open' })
const fields = { size: lww<number>(), list: list(card), map: orMap(card), tree: tree(card) }
const schema = withDefaults(defineSchema(fields), { size: 1 })
declare const doc: Doc<typeof schema.fields>

export const status: Status | undefined = doc.root.list.get(0)?.status.value
export const sizes: number[] = [doc.root.size.value, doc.root.size.toJSON()]

doc.change((root) => {
  unset(root.list.create({ title: 'a' }).status)
  root.list.push({ title: 'a' })
  root.map.set('key', { title: 'a' })
  root.tree.create({ title: 'a' })
})

// @ts-expect-error not a status
withDefaults(plain, { status: 'opne' })
// @ts-expect-error not a register
withDefaults(plain, { title: '' })
// @ts-expect-error not a field
withDefaults(plain, { staus: 'open' })
