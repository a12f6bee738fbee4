/** Rows for a document's fields and for plain data. Lists, maps and trees are read element by element. */
import { Container, OrMap, Rga, RichText, Tree } from '@joinery/core'
import { truncate } from '@joinery/core/internal'
import { linesOf } from './rich-lines.ts'
import { counted, type Row, type Rows, rowsOf } from './rows.ts'

const PREVIEW_LENGTH = 80
/** Splits a long string into rows. */
const PIECES = /.{1,1000}/gsu

export function valueRow(name: string, value: unknown): Row {
  if (typeof value === 'string') return stringRow(name, value)
  if (typeof value !== 'object' || value === null) return { name, text: String(value) }
  if (value instanceof RichText) return richTextRow(name, value)
  if (value instanceof Rga) return branch(name, 'item', listRows(value))
  if (value instanceof Tree) return branch(name, 'node', nodeRows(value))
  if (value instanceof OrMap) return mapRow(name, value)
  if (value instanceof Container) return valueRow(name, value.toJSON())
  if (!Array.isArray(value)) return branch(name, 'field', fieldRows(value))
  const items = rowsOf(value, (item, index) => valueRow(`${index}`, item))
  return branch(name, 'item', items)
}

export function fieldRows(record: object): Rows {
  const names: string[] = []
  // Not `Object.keys`: the fields of a record are getters on its prototype.
  for (const name in record) names.push(name)
  return rowsOf(names, (name) => valueRow(name, Reflect.get(record, name)))
}

function branch(name: string, noun: string, rows: Rows): Row {
  return { name, text: counted(rows.length, noun), children: () => rows }
}

function listRows(list: Rga<unknown>): Rows {
  return { length: list.length, at: (index) => ({ ...valueRow(`${index}`, list.get(index)), key: list.idAt(index) }) }
}

function mapRow(name: string, map: OrMap): Row {
  const children = (): Rows => rowsOf(map.keys(), (key) => valueRow(key, map.get(key)))
  return { name, text: counted(map.size, 'key'), children }
}

function nodeRows(tree: Tree, parent?: string): Rows {
  return rowsOf(tree.children(parent), (node, index) => ({
    key: node.id,
    name: `${index}`,
    text: node.id,
    children: () => [{ ...valueRow('value', node), isOpen: true }, branch('children', 'node', nodeRows(tree, node.id))],
  }))
}

function stringRow(name: string, value: string): Row {
  if (value.length <= PREVIEW_LENGTH) return { name, text: JSON.stringify(value) }
  const text = `${JSON.stringify(truncate(value, PREVIEW_LENGTH))}… ${counted(value.length, 'character')}`
  return { name, text, children: () => textRows([value]) }
}

function richTextRow(name: string, value: RichText): Row {
  const text = `rich text, ${counted(value.length, 'character')}`
  return { name, text, children: () => textRows(linesOf(value.toJSON())) }
}

function textRows(lines: readonly string[]): Rows {
  const pieces = lines.flatMap((line) => line.match(PIECES) ?? '')
  return rowsOf(pieces, (text, index) => ({ key: `${index}`, name: '', text }))
}
