/** Schemas for the operations of every type, used for validation and for `/openapi.json`. */

import type { JsonValue } from '@joinery/core'
import { component, forwardIssues } from '@joinery/http'
import type { LaterType } from '@joinery/sync'
import * as z from 'zod'
import { NAMES } from '../../api/rich-text-formats.ts'
import type { DocumentType, Operation } from '../../types.ts'

/** A type that a value inside a document can have. */
export type ValueType = Exclude<DocumentType, 'doc'>

const RELEASED_TYPES = [
  'lww',
  'mvreg',
  'orset',
  'gset',
  '2pset',
  'gcounter',
  'pncounter',
  'bcounter',
  'ewflag',
  'dwflag',
  'ormap',
  'rga',
  'text',
] as const satisfies readonly ValueType[]
const VALUE_TYPES = [...RELEASED_TYPES, 'tree'] as const satisfies readonly (ValueType | LaterType)[]

export const valueType = z.enum(VALUE_TYPES).meta(
  component('ValueType', {
    description: 'A type that a value inside a document can have.',
  }),
) as unknown as z.ZodType<ValueType>

/** Types that can be nested in a `doc` or a map, but cannot be the type of a document. */
const STRUCT_TYPES = ['record', 'richtext'] as const
type ContentType = ValueType | (typeof STRUCT_TYPES)[number]
const structType = z.enum(STRUCT_TYPES)
const contentType = z.union([valueType, structType])

export const documentTypes = [...VALUE_TYPES, 'doc'] as readonly DocumentType[]

export const documentType = z.enum([...VALUE_TYPES, 'doc']).meta(
  component('DocumentType', {
    description: 'The type of a document: a single value type, or `doc` for several fields.',
  }),
) as unknown as z.ZodType<DocumentType>

/** A required JSON value. `null` is accepted, but a missing value is not. */
export const jsonValue: z.ZodType<JsonValue> = z
  .unknown()
  .refine((value) => value !== undefined, 'is missing')
  .meta({ description: 'Any JSON value.' }) as unknown as z.ZodType<JsonValue>

const anyObject = z.looseObject({})

/** Validates an object without copying it, because the copy from `looseObject` drops a `__proto__` member. */
const jsonObject = z
  .unknown()
  .superRefine((value, context) => forwardIssues(context, anyObject.safeParse(value), []))
  .meta({ type: 'object', additionalProperties: {} })

/**
 * An array schema that stops at the first invalid element. `z.array` reports every invalid element, and a body can hold
 * a million of them.
 */
function listOf<T>(item: z.ZodType<T>, { min = 0, max = Number.MAX_SAFE_INTEGER } = {}): z.ZodType<readonly T[]> {
  const any = (item as unknown) === jsonValue
  const check = (value: unknown, context: z.core.$RefinementCtx<unknown>): void => {
    if (!Array.isArray(value)) context.addIssue('must be an array')
    else if (value.length < min || value.length > max) context.addIssue(`must have between ${min} and ${max} elements`)
    else if (!any) {
      const bad = value.findIndex((element) => !item.safeParse(element).success)
      if (bad >= 0) forwardIssues(context, item.safeParse(value[bad]), [bad])
    }
  }
  const bounds = { ...(min > 0 && { minItems: min }), ...(max < Number.MAX_SAFE_INTEGER && { maxItems: max }) }
  const shown = { type: 'array' as const, items: any ? {} : itemShape(item), ...bounds }
  return z.unknown().superRefine(check).meta(shown) as unknown as z.ZodType<readonly T[]>
}

/** Returns the JSON Schema for an array's items, without descriptions. */
function itemShape(item: z.ZodType): Record<string, never> {
  const { $schema: _dialect, ...shape } = z.toJSONSchema(item, { metadata: z.registry() }) as unknown as Record<
    string,
    never
  >
  return shape
}

const count = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER)
/** Matches core's container nesting limit of 32. */
const PATH_STEPS_MAX = 32
const key = z.string()
const elementId = z
  .string()
  .meta({ description: 'An element id, as returned with `?ids=true`, or the `$id` of a record.' })
/** An integer that may exceed 2^53. For nanosecond timestamps, the rounding error is under a microsecond. */
const wholeNumber = z
  .number()
  .min(0)
  .refine(Number.isInteger, 'must be an integer')
  .meta({ type: 'integer', format: 'int64' })
const nanoseconds = z.union([wholeNumber, z.string().regex(/^\d{1,20}$/, 'must be a number of nanoseconds')]).meta({
  description:
    'Nanoseconds since 1970, as a number or a decimal string. Stored with microsecond precision, which both forms preserve. If 0 or absent, the server time is used.',
})

const setRegister = z
  .strictObject({ type: z.literal('set').optional(), set: jsonValue, ts_unix_ns: nanoseconds.optional() })
  .meta(component('SetOperation', { example: { set: { title: 'milk' }, ts_unix_ns: 0 } }))
const setConcurrent = z
  .strictObject({ type: z.literal('set').optional(), set: jsonValue })
  .meta(component('SetConcurrentOperation', { example: { set: 'draft' } }))
const add = z
  .strictObject({ type: z.literal('add'), elem: jsonValue })
  .meta(component('AddOperation', { example: { type: 'add', elem: 'buy-milk' } }))
const removeElement = z
  .strictObject({ type: z.literal('remove'), elem: jsonValue })
  .meta(component('RemoveOperation', { example: { type: 'remove', elem: 'buy-milk' } }))
const increment = z
  .strictObject({ type: z.literal('increment'), by: count.optional() })
  .meta(component('IncrementOperation', { example: { type: 'increment', by: 3 } }))
const decrement = z
  .strictObject({ type: z.literal('decrement'), by: count.optional() })
  .meta(component('DecrementOperation', { example: { type: 'decrement', by: 1 } }))
const transfer = z
  .strictObject({ type: z.literal('transfer'), to: z.string(), amount: count })
  .meta(component('TransferOperation', { description: 'Transfers rights to another actor (`replica~epoch`).' }))
const enable = z.strictObject({ type: z.literal('enable') }).meta(component('EnableOperation'))
const disable = z.strictObject({ type: z.literal('disable') }).meta(component('DisableOperation'))

const placed = { index: count.optional(), after: elementId.nullable().optional() }
const onePlace = (op: { readonly index?: unknown; readonly after?: unknown }): boolean =>
  (op.index === undefined) !== (op.after === undefined)
const PLACE = 'requires either "index" or "after" (an element id, or null for the start)'

const insertElements = z
  .strictObject({ type: z.literal('insert'), ...placed, values: listOf(jsonValue) })
  .refine(onePlace, PLACE)
  .meta(
    component('InsertElementsOperation', {
      description: `Inserts elements; ${PLACE}. In a list that holds records, objects become records.`,
      example: { type: 'insert', index: 0, values: ['a', 'b'] },
    }),
  )
const insertText = z
  .strictObject({ type: z.literal('insert'), ...placed, text: z.string() })
  .refine(onePlace, PLACE)
  .meta(
    component('InsertTextOperation', {
      description: `Inserts text; ${PLACE}.`,
      example: { type: 'insert', index: 0, text: 'Hello' },
    }),
  )
const values = jsonObject.meta(
  component('RecordValues', {
    description:
      'Values by field, as GET shows them. A rich text is `{"markdown": s}`, `{"html": s}` or `{"prosemirror": node}`.',
  }),
)
const types = jsonObject.meta(
  component('RecordTypes', {
    description:
      'Types by field, for fields that no other record has yet; the default is `lww`. A type is a name, an object like this one for a record, or `["rga", T]`, `["ormap", T]` or `["tree", T]` for a collection of values of type T.',
    example: { title: 'text', notes: 'richtext', steps: ['rga', { done: 'ewflag' }] },
  }),
)
const beside = { after: elementId.nullable().optional(), before: elementId.nullable().optional() }
const atMostOnePlace = (op: {
  readonly index?: unknown
  readonly after?: unknown
  readonly before?: unknown
}): boolean => [op.index, op.after, op.before].filter((place) => place !== undefined).length <= 1
const createRecord = z
  .strictObject({ type: z.literal('create'), values: values.optional(), types: types.optional(), ...placed, ...beside })
  .refine(atMostOnePlace, 'must have at most one of "index", "after" and "before"')
  .meta(
    component('CreateRecordOperation', {
      description:
        'Creates a record at `index`, `after` an id (null: the start) or `before` one; by default at the end. Its id is returned in `createdIds`.',
      example: { type: 'create', values: { title: 'Bread', done: false } },
    }),
  )
const moveElement = z
  .strictObject({ type: z.literal('move'), id: elementId, ...beside })
  .refine(atMostOnePlace, 'must have at most one of "after" and "before"')
  .meta(
    component('MoveElementOperation', {
      description: 'Moves an element `after` an id (null: the start) or `before` one; by default to the end.',
    }),
  )
const setFields = z.strictObject({ type: z.literal('set'), values, types: types.optional() }).meta(
  component('SetFieldsOperation', {
    description:
      'Sets fields of a record, each according to its type. With `since`, writes only what differs from that version.',
    example: { type: 'set', values: { done: true } },
  }),
)
const setRichText = z
  .strictObject({
    type: z.literal('set'),
    markdown: z.string().optional(),
    html: z.string().optional(),
    prosemirror: z.looseObject({ type: z.literal('doc') }).optional(),
    names: z.enum(NAMES).optional().meta({
      description:
        'The editor schema for new nodes and marks; `basic` is `prosemirror-schema-basic`. Defaults to the one in use.',
    }),
  })
  .refine(
    (op) => [op.markdown, op.html, op.prosemirror].filter((content) => content !== undefined).length === 1,
    'must have exactly one of "markdown", "html" or "prosemirror"',
  )
  .meta(
    component('SetRichTextOperation', {
      description:
        'Takes content as one of `markdown`, `html` and `prosemirror`, and writes its difference from the rich text at `since`. Content that the format cannot express is preserved.',
      example: { type: 'set', markdown: '# Soup\n\nAdd **salt**.' },
    }),
  )
const suggestReplacement = z
  .strictObject({ type: z.literal('suggest'), find: z.string().min(1), replace: z.string(), by: z.string().min(1) })
  .meta(
    component('SuggestOperation', {
      description:
        'Suggests replacing `find`, which must occur exactly once in the plain text. `by` is shown as the author.',
      example: { type: 'suggest', find: 'Add salt', replace: 'Add pepper', by: 'Cook' },
    }),
  )
const RANGE = 'requires either "index" (with "count") or "ids"'
const deleteElements = z
  .strictObject({
    type: z.literal('delete'),
    index: count.optional(),
    count: count.optional(),
    ids: listOf(elementId).optional(),
  })
  .refine(
    (op) => (op.ids === undefined ? op.index !== undefined : op.index === undefined && op.count === undefined),
    RANGE,
  )
  .meta(
    component('DeleteOperation', {
      description: `Deletes elements or text; ${RANGE}.`,
      example: { type: 'delete', index: 0, count: 2 },
    }),
  )

const setKey = z
  .strictObject({ type: z.literal('set'), key, value: jsonValue, ts_unix_ns: nanoseconds.optional() })
  .meta(component('SetKeyOperation', { example: { type: 'set', key: 'title', value: 'milk' } }))
const removeKey = z
  .strictObject({ type: z.literal('remove'), key })
  .meta(component('RemoveKeyOperation', { example: { type: 'remove', key: 'title' } }))

const mergePatch = z.strictObject({ type: z.literal('merge'), value: jsonObject }).meta(
  component('MergePatchOperation', {
    description: 'A JSON Merge Patch (RFC 7396): keys with null are removed, objects are merged.',
    example: { type: 'merge', value: { title: 'milk', done: null } },
  }),
)
const jsonPatch = z
  .strictObject({
    type: z.literal('patch'),
    patch: listOf(z.looseObject({ op: z.string(), path: z.string() })),
    strict: z
      .boolean()
      .optional()
      .meta({ description: 'Refuses a step whose parent is missing, instead of creating it.' }),
  })
  .meta(
    component('JsonPatchOperation', {
      description: 'A JSON Patch (RFC 6902). Elements moved within their array keep concurrent edits made by others.',
      example: { type: 'patch', patch: [{ op: 'add', path: '/tags/-', value: 'home' }] },
    }),
  )

/** The nested `op` is validated against the type named in `of`. */
const updateKey = z
  .strictObject({ type: z.literal('update'), key, of: contentType, op: z.looseObject({}) })
  .superRefine((op, context) => forwardIssues(context, contentOperations[op.of].safeParse(op.op), ['op']))
  .meta(
    component('UpdateKeyOperation', {
      description:
        'Applies an operation `op` of type `of` to the value at a key, creating the value if it does not exist.',
      example: { type: 'update', key: 'votes', of: 'gcounter', op: { type: 'increment' } },
    }),
  )

const nodeId = z.string().meta({ description: 'A node id, as it appears in the value of the tree.' })
const nodePlace = { parent: nodeId.nullable().optional(), before: nodeId.nullable().optional() }
const PLACED = 'as the last child of `parent`, or before the sibling `before`; by default as the last top-level node'
const createNode = z
  .strictObject({
    type: z.literal('create'),
    id: nodeId.optional(),
    ...nodePlace,
    values: values.optional(),
    types: types.optional(),
  })
  .meta(
    component('CreateNodeOperation', {
      description: `Creates a node, ${PLACED}. Its id is returned in \`createdIds\`.`,
      example: { type: 'create', values: { title: 'Recipes' } },
    }),
  )
const moveNode = z
  .strictObject({ type: z.literal('move'), id: nodeId, ...nodePlace })
  .meta(component('MoveNodeOperation', { description: `Moves a node and its descendants, ${PLACED}.` }))
const deleteNode = z.strictObject({ type: z.literal('delete'), id: nodeId }).meta(component('DeleteNodeOperation'))
const restoreNode = z
  .strictObject({ type: z.literal('restore'), id: nodeId })
  .meta(component('RestoreNodeOperation', { description: 'Restores a deleted node and everything deleted with it.' }))
const updateNode = z
  .strictObject({ type: z.literal('update'), id: nodeId, key, of: contentType, op: z.looseObject({}) })
  .superRefine((op, context) => forwardIssues(context, contentOperations[op.of].safeParse(op.op), ['op']))
  .meta(
    component('UpdateNodeOperation', {
      description: 'Applies an operation `op` of type `of` to the field `key` of a node.',
      example: { type: 'update', id: '1.k3f9qz2xlp', key: 'title', of: 'lww', op: { set: 'Recipes' } },
    }),
  )

export const operations: Readonly<Record<ValueType, z.ZodType<Operation>>> = {
  lww: setRegister,
  mvreg: setConcurrent,
  orset: z.discriminatedUnion('type', [add, removeElement]),
  gset: add,
  '2pset': z.discriminatedUnion('type', [add, removeElement]),
  gcounter: increment,
  pncounter: z.discriminatedUnion('type', [increment, decrement]),
  bcounter: z.discriminatedUnion('type', [increment, decrement, transfer]),
  ewflag: z.discriminatedUnion('type', [enable, disable]),
  dwflag: z.discriminatedUnion('type', [enable, disable]),
  ormap: z.discriminatedUnion('type', [setKey, removeKey, updateKey, mergePatch, jsonPatch]),
  rga: z.discriminatedUnion('type', [insertElements, deleteElements, createRecord, moveElement]),
  text: z.discriminatedUnion('type', [insertText, deleteElements]),
  tree: z.discriminatedUnion('type', [createNode, moveNode, deleteNode, restoreNode, updateNode]),
} as unknown as Readonly<Record<ValueType, z.ZodType<Operation>>>

const richtext = z.discriminatedUnion('type', [setRichText, suggestReplacement])
const contentOperations = { ...operations, record: setFields, richtext } as unknown as Readonly<
  Record<ContentType, z.ZodType<Operation>>
>

/** Operations that occur only inside others, and so must be registered with OpenAPI explicitly. */
export const nestedOperations: Readonly<Record<string, z.ZodType>> = {
  SetFieldsOperation: setFields,
  SetRichTextOperation: setRichText,
  SuggestOperation: suggestReplacement,
}

const path = listOf(z.union([z.string(), count]), { min: 1, max: PATH_STEPS_MAX })
// Keep the original types in their own enum, for clients generated from the first release's OpenAPI description.
const of = z.union([
  z.enum(RELEASED_TYPES),
  listOf(z.enum([...VALUE_TYPES, ...STRUCT_TYPES]), { min: 1, max: PATH_STEPS_MAX }),
  z.literal('tree'),
  structType,
])

/** An operation on the value at `path`. Map keys are addressed through the path, not with `update`. */
export const pathOperation: z.ZodType<Operation> = z
  .looseObject({
    path,
    of: of.optional(),
  })
  .superRefine((op, context) => {
    const { path: _path, of: types, ...rest } = op
    const type = Array.isArray(types) ? types.at(-1) : types
    if (rest.type === 'update') context.addIssue('must use "path" instead of "update" to address a nested value')
    else if (type !== undefined) forwardIssues(context, contentOperations[type as ContentType].safeParse(rest), [])
  })
  .meta(
    component('PathOperation', {
      description:
        'An operation on the value at `path`, with additional members. `path` is the field, followed by keys, indices or element ids. `of` is the type at the path, or the types of all its steps (omitted types default to the existing type, then to the type in other records, then to `ormap`). The type `record` supports SetFieldsOperation, and `richtext` supports SetRichTextOperation and SuggestOperation. A registered schema makes `of` optional.',
      example: { path: ['tags'], of: 'orset', type: 'add', elem: 'home' },
    }),
  ) as unknown as z.ZodType<Operation>
