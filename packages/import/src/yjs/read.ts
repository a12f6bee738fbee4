/** Converts the shared types of Yjs. An update does not name the types of its roots, so their items decide. */
import type { Doc, Item, Text } from 'yjs'
import { ImportError } from '../errors.ts'
import { fromData, fromEntries } from '../plain-data.ts'
import { type Location, listOf, mapOf, plain, type RootType, type Value } from '../value.ts'
import { type Delta, idOf, readXml, type Yjs } from './xml.ts'

export function readRoot(Y: Yjs, doc: Doc, name: string, location: Location, type?: RootType): Value | undefined {
  const root = doc.get(name)
  const items: Item['content'][] = []
  for (let item = root._start; item !== null; item = item.right) if (!item.deleted) items.push(item.content)
  const hasKeys = [...root._map.values()].some(({ deleted }) => !deleted)
  if (items.length === 0) return hasKeys ? readValue(Y, doc.getMap(name), location) : undefined

  const isText = (item: unknown) => [Y.ContentString, Y.ContentFormat, Y.ContentEmbed].some((of) => item instanceof of)
  const isXml = (item: unknown) =>
    item instanceof Y.ContentType && (item.type instanceof Y.XmlElement || item.type instanceof Y.XmlText)
  if (items.some(isText)) {
    if (items.every((item) => isText(item) || item instanceof Y.ContentType)) {
      return readValue(Y, doc.getText(name), location)
    }
    throw new ImportError('IMPORT_UNSUPPORTED', `the root "${name}" was used both as a text and as an array`)
  }
  if (hasKeys) location.lose('the keys or attributes of a root that also has elements are omitted')
  const isFragment = type !== 'list' && items.every(isXml)
  return readValue(Y, isFragment ? doc.getXmlFragment(name) : doc.getArray(name), location)
}

function readValue(Y: Yjs, data: unknown, location: Location): Value {
  if (data instanceof Y.Doc) {
    location.lose('a subdocument becomes { guid }; import its content separately')
    return mapOf([['guid', plain(data.guid)]])
  }
  if (!(data instanceof Y.AbstractType)) return fromData(data, location)
  return { ...readShared(Y, data, location), id: idOf(data) }
}

function readShared(Y: Yjs, type: unknown, location: Location): Value {
  if (type instanceof Y.Map) return fromEntries(type.entries(), location, (member, at) => readValue(Y, member, at))
  if (type instanceof Y.Array) return listOf(type.map((item, i) => readValue(Y, item, location.at(i))))
  if (type instanceof Y.Text) return readText(type, location)
  const isFragment = type instanceof Y.XmlFragment && !(type instanceof Y.XmlElement)
  return readXml(Y, isFragment ? type.toArray() : [type], location)
}

function readText(text: Text, location: Location): Value {
  const delta: Delta = text.toDelta()
  const strings = delta.flatMap(({ insert }) => (typeof insert === 'string' ? [insert] : []))
  const formats = new Set(delta.flatMap(({ attributes = {} }) => Object.keys(attributes)))
  if (formats.size > 0) location.lose(`the formatting of a Y.Text is omitted: ${[...formats].join(', ')}`)
  if (strings.length < delta.length) location.lose(`embeds in a Y.Text are omitted: ${delta.length - strings.length}`)
  if (Object.keys(text.getAttributes()).length > 0) location.lose('the attributes of a Y.Text are omitted')
  return { kind: 'text', json: strings.join('') }
}
