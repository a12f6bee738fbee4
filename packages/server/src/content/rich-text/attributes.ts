/** Three-way merging of formatting: applies the changes made by the request's author and keeps everything else. */
import { type Attributes, isSameJson, type JsonValue, type NodeHead, type RichNode, type RichText } from '@joinery/core'
import { documentAttributeKey, isObject, partsOf } from '@joinery/core/internal'

/** Applies the changes between `shown` and `sent` to `current`. Returns `current` itself if there are none. */
export function mergeAttributes(shown: Attributes, sent: Attributes, current: Attributes): Attributes {
  if (isSameJson(shown, sent)) return current
  const merged = new Map(Object.entries(current))
  for (const name of Object.keys(shown)) if (!Object.hasOwn(sent, name)) merged.delete(name)
  for (const [name, value] of Object.entries(sent)) {
    const [was, now] = [Object.hasOwn(shown, name) ? shown[name] : undefined, merged.get(name)]
    if (isSameJson(was, value)) continue
    merged.set(name, isObject(was) && isObject(value) && isObject(now) ? mergeAttributes(was, value, now) : value)
  }
  return Object.fromEntries(merged)
}

/** Performs a three-way merge of a node's type and attributes. Returns `current` itself if nothing changed. */
export function mergeHead<H extends NodeHead>(shown: NodeHead, sent: NodeHead, current: H): H {
  const { attrs: present = {} } = current
  const attrs = mergeAttributes(shown.attrs ?? {}, sent.attrs ?? {}, present)
  if (shown.type !== sent.type) return { ...current, type: sent.type, attrs }
  return attrs === present ? current : { ...current, attrs }
}

/** Performs a three-way merge of an inline node. Its content is treated as a single value. */
export function mergeEmbed(shown: RichNode, sent: RichNode, current: RichNode): RichNode {
  const merged = mergeHead(shown, sent, current)
  const { content = [] } = sent
  return isSameJson((shown.content ?? []) as JsonValue, content as JsonValue) ? merged : { ...merged, content }
}

/** Writes the root node attributes that differ between `shown` and `sent`. */
export function mergeDocumentAttributes(text: RichText, shown: Attributes = {}, sent: Attributes = {}): void {
  const parts = partsOf(text)
  for (const name of Object.keys({ ...shown, ...sent })) {
    const value = sent[name]
    if (value === undefined) parts.containers.remove(documentAttributeKey(name))
    else if (!isSameJson(shown[name], value)) parts.containers.setLww(documentAttributeKey(name), value)
  }
}

/** Whether the mark `full` has all attributes of `part` and possibly more, such as a link with a `target`. */
export function extendsMark(full: JsonValue | undefined, part: JsonValue): boolean {
  return (
    isObject(full) && isObject(part) && Object.entries(part).every(([name, value]) => isSameJson(full[name], value))
  )
}
