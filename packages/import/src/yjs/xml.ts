/** Converts the XML types that y-prosemirror and TipTap write. Needs no editor schema, so unknown nodes are kept. */
import type { RichMark, RichNode } from '@joinery/core'
import { formatPath, isObject, type JsonObject } from '@joinery/core/internal'
import type * as YjsModule from 'yjs'
import { ImportError } from '../errors.ts'
import { fromData } from '../plain-data.ts'
import { richOf, textNode } from '../rich/value.ts'
import type { Location, RichValue } from '../value.ts'

export type Yjs = typeof YjsModule
export type Delta = readonly { readonly insert: unknown; readonly attributes?: Readonly<Record<string, unknown>> }[]

/** The suffix that y-prosemirror appends to the name of a mark that may overlap others of its type. */
const HASH = /--[A-Za-z\d+/=]{8}$/

/** Identifies a shared type in all copies of its document. */
export const idOf = ({ _item: item }: { readonly _item: YjsModule.Item | null }): string =>
  item ? `${item.id.clock}@${item.id.client}` : 'root'

export function readXml(Y: Yjs, children: readonly unknown[], location: Location): RichValue {
  const overlapping = new Set<string>()
  const nodeIds: string[] = []

  function readMark([name, value]: [string, unknown]): RichMark {
    const type = name.replace(HASH, '')
    if (type !== name) overlapping.add(type)
    const { json } = fromData(value, location.at(type))
    return { type, attrs: isObject(json) ? json : json === true ? {} : { value: json } }
  }

  function readChild(child: unknown): RichNode | RichNode[] {
    if (!(child instanceof Y.XmlText)) return readElement(child)
    return (child.toDelta() as Delta).map(({ insert, attributes = {} }) => {
      if (typeof insert !== 'string') throw notProseMirror(location)
      return textNode(insert, Object.entries(attributes).map(readMark), location)
    })
  }

  function readElement(element: unknown): RichNode {
    if (!(element instanceof Y.XmlElement)) throw notProseMirror(location)
    const [type, attributes] = [element.nodeName, element.getAttributes()]
    const isShared = (value: unknown) => value instanceof Y.AbstractType || value instanceof Y.Doc
    if (Object.values(attributes).some(isShared)) throw notProseMirror(location)
    nodeIds.push(idOf(element))
    const attrs = fromData(attributes, location.at(type)).json as JsonObject
    return { type, attrs, content: element.toArray().flatMap(readChild) }
  }

  return { ...richOf(children.map(readElement), overlapping), nodeIds }
}

function notProseMirror({ path }: Location): ImportError {
  const message = `the XML at ${formatPath(path)} is not a ProseMirror document; Slate and Lexical are not supported`
  return new ImportError('IMPORT_UNSUPPORTED', message)
}
