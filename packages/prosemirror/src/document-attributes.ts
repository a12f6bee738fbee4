/** Syncs the top node's attributes. Each is stored separately; those unknown to the schema are preserved. */
import { isSameJson, type RichText } from '@joinery/core'
import { documentAttributeKey, partsOf } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import type { Transform } from 'prosemirror-transform'
import { storedValue } from './write/stored-form.ts'

export function renderAttributes(tr: Transform, text: RichText): void {
  for (const [name, spec] of Object.entries(tr.doc.type.spec.attrs ?? {})) {
    const stored = partsOf(text).containers.getLww(documentAttributeKey(name))
    const value = stored === undefined ? spec.default : stored
    if (value !== undefined && !isSameJson(tr.doc.attrs[name], value)) tr.setDocAttribute(name, value)
  }
}

export function writeAttributes(before: Node, after: Node, text: RichText): void {
  for (const name of Object.keys(after.attrs)) {
    const value = storedValue(after.attrs[name])
    if (!isSameJson(storedValue(before.attrs[name]), value))
      partsOf(text).containers.setLww(documentAttributeKey(name), value)
  }
}
