/** An editor's field names are checked against the schema. Compiled by `typing.processes.test.ts`, never run. */
import type { DocOf, OpenDoc } from '@joinery/client'
import { defineSchema, type FieldSpecs, richText } from '@joinery/core'
import { limitUndo } from '@joinery/core/undo'
import { Collaboration, type CollaborationDocument, type CollaborationOptions, commentThreads } from '@joinery/tiptap'
import type { AnyExtension } from '@tiptap/core'

const schema = defineSchema({ body: richText(), comments: commentThreads() })
declare const doc: DocOf<typeof schema>
declare const loading: DocOf<typeof schema> | undefined
declare const untyped: CollaborationDocument
declare const options: CollaborationOptions
declare const field: string

export const extensions: AnyExtension[] = [
  Collaboration.configure({ document: doc, field: 'body', comments: 'comments', undo: limitUndo(doc, 'body') }),
  // @ts-expect-error not a field
  Collaboration.configure({ document: doc, field: 'bdy' }),
  // @ts-expect-error not a field
  Collaboration.configure({ document: loading, comments: 'coments' }),
  Collaboration,
  Collaboration.configure(),
  Collaboration.configure(options),
  Collaboration.configure({ ...options, document: doc }),
  Collaboration.configure({ document: doc, field, comments: field }),
  Collaboration.configure({ document: loading, field: () => loading?.root.body }),
  Collaboration.configure({ document: untyped, field: 'notes' }),
  Collaboration.configure({ field: 'notes' }),
  Collaboration.extend({}).configure({ document: doc }),
]

export const generic = <S extends FieldSpecs>(document: OpenDoc<S>, name: keyof S & string): AnyExtension[] => [
  Collaboration.configure({ document, field: 'notes' }),
  Collaboration.configure({ document, field: name }),
  Collaboration.configure({ document, field }),
]
