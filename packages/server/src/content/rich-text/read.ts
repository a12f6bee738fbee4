/** Reads a rich text field as Markdown, HTML or ProseMirror JSON. */
import { type Container, type Doc, type JsonValue, Rga, Struct } from '@joinery/core'
import { childOf } from '@joinery/core/internal'
import { ServerError } from '../../errors.ts'
import type { GetOptions } from '../../types.ts'
import type { Converters } from './convert.ts'
import { mayBeRichText } from './stored.ts'

type RichTextQuery = NonNullable<GetOptions['richText']>

/** Renders the text at `path`; an unwritten field is empty. Throws `POSITION_INVALID` or `TYPE_MISMATCH`. */
export function richTextIn(doc: Doc, { path, format }: RichTextQuery, converters: Converters): JsonValue {
  let at: Container | undefined = doc.find([])
  for (const [i, step] of path.entries()) {
    const parent: Container | undefined = at
    const name = parent instanceof Rga && typeof step === 'string' ? (parent.indexOf(step) ?? -1) : step
    at = parent && childOf(parent, name)
    if (at === undefined && !(parent instanceof Struct && i === path.length - 1)) {
      throw new ServerError('POSITION_INVALID', `the document has no value at ${JSON.stringify(path.slice(0, i + 1))}`)
    }
  }
  if (at !== undefined && !mayBeRichText(at)) {
    throw new ServerError('TYPE_MISMATCH', `the value at ${JSON.stringify(path)} is not rich text`)
  }
  return converters.readRichText(at, format)
}
