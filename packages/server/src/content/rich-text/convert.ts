/** Reads and writes rich text as Markdown, HTML and ProseMirror JSON. */

import type { Block, JsonValue, RichDocument, RichNode, Struct } from '@joinery/core'
import { isObject, type JsonObject, settleTables } from '@joinery/core/internal'
import { OperationError } from '@joinery/sync'
import { FORMATS, type Format, NAMES, type Names } from '../../api/rich-text-formats.ts'
import { mergeDocumentAttributes } from './attributes.ts'
import { withBlockFiles } from './block-files.ts'
import { withBlockImages } from './block-images.ts'
import { hasMergedCells, withFilledCells, withoutCoveredCells } from './covered-cells.ts'
import type { Markup } from './markup.ts'
import { mergeInto } from './merge.ts'
import { namesOf } from './names.ts'
import { withValidNesting } from './nested-blocks.ts'
import { blocksOf, richTextOf } from './stored.ts'

const EMPTY: RichDocument = { type: 'doc', content: [{ type: 'paragraph' }] }

export interface Converters {
  /** Renders a rich text in a format. `stored` is undefined if the text was never written. */
  readRichText(stored: Struct | undefined, format: Format): JsonValue
  /**
   * Applies the difference between the text that the client read and the text it sent. Throws `VALUE_INVALID`.
   * @param seen the same text at the version that the client read; undefined if it did not exist.
   */
  writeRichText(stored: Struct, seen: Struct | undefined, content: JsonObject): void
}

export interface ConverterSource {
  /** Called only for requests that may contain rich text. */
  readonly loadConverters: () => Promise<Converters>
}

export function convertersWith(markup: Markup): Converters {
  return {
    readRichText: (stored, format) =>
      render(markup, stored === undefined ? EMPTY : richTextOf(stored).toJSON(), format),
    writeRichText: (stored, seen, content) => write(markup, stored, seen, content),
  }
}

function write(markup: Markup, stored: Struct, seen: Struct | undefined, content: JsonObject): void {
  const format = FORMATS.find((name) => Object.hasOwn(content, name)) as Format
  const target = richTextOf(stored)
  settleTables(target)
  // If both versions are empty, use `target` as the merge base, so that the content goes into its first block.
  const base =
    seen === stored || target.length + (seen ? richTextOf(seen).length : 0) === 0 ? target : seen && richTextOf(seen)
  const blocks = [...target.blocks(), ...(base === target ? [] : (base?.blocks() ?? []))]
  const names = namesOf(blocks, requestedNames(content))
  const read = (value: JsonValue): Block[] => blocksOf(parse(markup, value, { format, names, stored: blocks }), blocks)
  const sent = read(content[format] as JsonValue)
  const seenJson = base?.toJSON()
  const shown = seenJson === undefined ? [] : read(render(markup, seenJson, format))
  const writer = richTextOf(stored, sent)
  const edited =
    format === 'markdown' && seenJson && hasMergedCells(seenJson)
      ? withoutCoveredCells({ shown, sent }, read(markup.toMarkdown(withFilledCells(seenJson))))
      : { shown, sent }
  const hidesNesting = names === 'blocknote' && format !== 'prosemirror'
  mergeInto(writer, {
    base: base === target ? writer : base,
    ...edited,
    ...(hidesNesting && { repair: (merged) => withValidNesting(merged, blocks) }),
  })
  const attrs = (content.prosemirror as RichNode | undefined)?.attrs
  if (attrs !== undefined) mergeDocumentAttributes(writer, seenJson?.attrs, attrs)
}

function render({ toMarkdown, toHtml }: Markup, document: RichDocument, format: Format): JsonValue {
  if (format === 'prosemirror') return document as JsonValue
  return format === 'markdown' ? toMarkdown(document) : toHtml(document)
}

function parse(
  { fromMarkdown, fromHtml }: Markup,
  value: JsonValue,
  { format, names, stored }: { readonly format: Format; readonly names: Names; readonly stored: readonly Block[] },
): readonly RichNode[] {
  if (format === 'prosemirror') {
    if (!isObject(value) || value.type !== 'doc') refuse('a node of type "doc"', format)
    checkNode(value, format)
    return (value as RichNode).content ?? []
  }
  if (typeof value !== 'string') refuse('a string', format)
  const tasks = names !== 'basic' || stored.some(({ inside }) => inside.some(({ type }) => type === 'task_list'))
  const { content } = (format === 'markdown' ? fromMarkdown : fromHtml)(value, { names, tasks })
  return names === 'blocknote' ? withBlockFiles(content, stored) : withBlockImages(content, stored, names === 'tiptap')
}

function requestedNames({ names }: JsonObject): Names | undefined {
  if (names === undefined) return undefined
  return NAMES.find((each) => each === names) ?? refuse('"basic", "tiptap", "milkdown" or "blocknote"', 'names')
}

/** The allowed node properties. Others are rejected, so that a misspelled `content` is not read as empty. */
const NODE_MEMBERS = ['type', 'attrs', 'content', 'marks', 'text']

/** Validates a node. Types must begin with a letter, as other names are reserved for the stored structure. */
function checkNode(node: JsonValue, at: string): void {
  if (!isObject(node) || typeof node.type !== 'string' || !/^\p{L}/u.test(node.type)) {
    refuse('an object with a "type" that begins with a letter', at)
  }
  const unknown = Object.keys(node).find((name) => !NODE_MEMBERS.includes(name))
  if (unknown !== undefined) refuse(`one of ${NODE_MEMBERS.join(', ')}`, `the property name "${unknown}" in ${at}`)
  if (node.attrs !== undefined && !isObject(node.attrs)) refuse('an object', `${at}.attrs`)
  if (node.type === 'text' && typeof node.text !== 'string') refuse('a string', `${at}.text`)
  for (const member of ['content', 'marks']) {
    const { [member]: children = [] } = node
    if (!Array.isArray(children)) refuse('an array', `${at}.${member}`)
    for (const [i, child] of children.entries()) checkNode(child, `${at}.${member}[${i}]`)
  }
  if (node.type === 'doc' && (node as RichNode).content?.some(({ type }) => type === 'text')) {
    refuse('blocks, such as paragraphs', `${at}.content`)
  }
}

function refuse(expected: string, at: string): never {
  throw new OperationError('VALUE_INVALID', `expected ${at} to be ${expected}`)
}
