/** Rich text as a field of a document. */
import type { JsonValue } from '../codec/json.ts'
import { orMap, struct, text } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import type { AnchoredSpec, FillingSpec, Spec } from '../kernel/spec.ts'
import { takenIds } from '../types/new-ids.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Struct } from '../types/struct.ts'
import type { Text } from '../types/text.ts'
import { anchoring } from './copied-anchors.ts'
import { deadParts } from './dead-parts.ts'
import { type RichDocument, RichText, type RichTextOptions } from './rich-text.ts'

const parts = { text: text(), formats: orMap(), containers: orMap() }
const stored = struct(parts)

/** Formatted text for collaborative editing: `richText()`. */
export function richText(options: RichTextOptions = {}): Spec<RichText> {
  const handle = (container: Container): RichText => {
    const field = (name: keyof typeof parts): Container => (container as Struct).field(name, parts[name])
    const formats = field('formats') as OrMap
    const containers = field('containers') as OrMap
    const newId = takenIds(container)
    return new RichText({ text: field('text') as Text, formats, containers, newId }, options)
  }
  const spec: FillingSpec<RichText> & AnchoredSpec = {
    ...stored,
    anchoring: { ...anchoring, deadParts },
    handle,
    json: (container) => handle(container).toJSON() as unknown as JsonValue,
    fill: (container, value) => handle(container).set(value as unknown as RichDocument),
  }
  return spec
}
