/** The MCP tools. Each makes one request, which the sync server validates and authorizes. */
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { McpServer } from '@modelcontextprotocol/server'
import { z } from 'zod'
import type { HostApi } from '../../remote/host-api.ts'
import { jsonResult, pageResult } from './results.ts'

/** Each mode includes the tools of those before it. */
export type Mode = 'read' | 'suggest' | 'edit'

export interface ToolOptions {
  readonly mode: Mode
  readonly author: string
}

interface Versioned<Value = unknown> {
  readonly id: string
  readonly type: string
  readonly version: number
  readonly storeId: string
  readonly value: Value
}

interface Found {
  readonly total: number
  readonly items: readonly { readonly id: string; readonly snippets: readonly { field: string; text: string }[] }[]
}

type Written = Pick<Versioned, 'version' | 'storeId'> & { readonly createdIds?: string[] }

// A URL cannot express these ids: they would select another route.
const id = z.string().refine((text) => !['', '.', '..'].includes(text), 'is not a document id')
const path = z.array(z.string()).min(1).describe('A field, then keys or record ids: ["body"], ["cards", ID, "notes"]')
const paging = {
  offset: z.int().min(0).default(0).describe('`nextOffset` of the previous page; requires `version`'),
  version: z.int().min(1).optional().describe('`version` of the previous page, or an earlier version to read'),
}
const isPinned = (page: { offset: number; version?: number | undefined }): boolean =>
  page.offset === 0 || page.version !== undefined
const UNPINNED = '`offset` requires the `version` of the previous page'
const STALE = 'nothing was stored, because you have edited the document since this version: read it again'
const readOnly = { readOnlyHint: true, openWorldHint: false }

const routeOf = (document: string): string => `/v1/docs/${encodeURIComponent(document)}`

export function addTools(server: McpServer, api: HostApi, { mode, author }: ToolOptions): void {
  addListDocuments(server, api)
  addSearchDocuments(server, api)
  addListSchemas(server, api)
  addReadDocument(server, api)
  addReadText(server, api)
  if (mode !== 'read') addSuggestEdits(server, api, author)
  if (mode !== 'edit') return
  addCreateDocument(server, api)
  addEditDocument(server, api)
}

function addListDocuments(server: McpServer, api: HostApi): void {
  const description = 'Lists the documents that you may read. For more, pass its `cursor` with the same `prefix`.'
  const inputSchema = z.strictObject({ prefix: z.string().optional(), cursor: z.string().optional() })
  const list = async (query: z.output<typeof inputSchema>) => {
    const { documents, cursor } = await api.get<{ documents: Versioned[]; cursor?: string }>('/v1/docs', query)
    return jsonResult({ documents: documents.map(({ id, type, version }) => ({ id, type, version })), cursor })
  }
  server.registerTool('list_documents', { description, inputSchema, annotations: readOnly }, list)
}

function addSearchDocuments(server: McpServer, api: HostApi): void {
  const description = `Finds the documents that have all words, the best match first, with passages that match.
Each word matches the beginning of a word. Use few words: there are no synonyms or operators.`
  const inputSchema = z.strictObject({
    q: z.string(),
    prefix: z.string().optional(),
    offset: z.int().min(0).default(0),
  })
  const search = async ({ offset, ...query }: z.output<typeof inputSchema>) => {
    const { items, total } = await api.get<Found>('/v1/search', { ...query, offset: `${offset}`, limit: '20' })
    const passagesOf = ({ snippets }: Found['items'][number]) => snippets.map(({ field, text }) => ({ field, text }))
    return jsonResult({ total, documents: items.map((item) => ({ id: item.id, passages: passagesOf(item) })) })
  }
  server.registerTool('search_documents', { description, inputSchema, annotations: readOnly }, search)
}

function addListSchemas(server: McpServer, api: HostApi): void {
  const description = 'Lists the kinds of documents by id prefix, with the types of their fields and their constraints.'
  const list = async () => jsonResult(await api.get('/v1/schemas'))
  server.registerTool('list_schemas', { description, inputSchema: z.strictObject({}), annotations: readOnly }, list)
}

function addCreateDocument(server: McpServer, api: HostApi): void {
  const description = `Creates a document whose id begins with a prefix from list_schemas. Refused if the id is in use.
The value is plain JSON: rich text is a string of Markdown, and sets and lists are arrays. Fields may be omitted.`
  const inputSchema = z.strictObject({ id, value: z.looseObject({}) })
  const annotations = { destructiveHint: false, openWorldHint: false }
  const create = async ({ id, value }: z.output<typeof inputSchema>) =>
    storedResult(await api.send('PUT', routeOf(id), { value }, { 'If-None-Match': '*' }))
  server.registerTool('create_document', { description, inputSchema, annotations }, create)
}

function addReadDocument(server: McpServer, api: HostApi): void {
  const description = `Returns the type and version of a document, then its value as JSON. Records in lists have a \`$id\`.
Rich text is Markdown if the document has a schema. If it is an object with "text", read it with read_text instead.`
  const inputSchema = z.strictObject({ id, ...paging }).refine(isPinned, UNPINNED)
  const read = async (input: z.output<typeof inputSchema>) => {
    const query = { recordIds: 'true', version: input.version?.toString() }
    const { type, version, storeId, value } = await api.get<Versioned>(routeOf(input.id), query)
    return pageResult({ type, version, storeId }, JSON.stringify(value), input.offset)
  }
  server.registerTool('read_document', { description, inputSchema, annotations: readOnly }, read)
}

function addReadText(server: McpServer, api: HostApi): void {
  const description = `Returns the version of a document, then a rich text field as Markdown, without open suggestions.
A field that does not exist is empty.`
  const inputSchema = z.strictObject({ id, path, ...paging }).refine(isPinned, UNPINNED)
  const read = async (input: z.output<typeof inputSchema>) => {
    const query = { path: JSON.stringify(input.path), version: input.version?.toString() }
    const { version, storeId, value } = await api.get<Versioned<string>>(`${routeOf(input.id)}/richtext`, query)
    return pageResult({ version, storeId }, value, input.offset)
  }
  server.registerTool('read_text', { description, inputSchema, annotations: readOnly }, read)
}

function addSuggestEdits(server: McpServer, api: HostApi, by: string): void {
  const description = `Proposes changes to a rich text field, which people then accept or reject. All are stored, or none.
Use plain text without Markdown syntax or escapes, and a single \\n between paragraphs.
New text takes the formatting at its start. A passage that already has an open suggestion is refused.
To insert, repeat the neighbouring words in both strings. One edit cannot span several list items or table cells.`
  const edit = z.strictObject({ find: z.string().min(1).describe('Must occur exactly once'), replace: z.string() })
  const inputSchema = z.strictObject({ id, path, edits: z.array(edit).min(1) })
  const annotations = { destructiveHint: false, openWorldHint: false }
  const suggest = async ({ id, path, edits }: z.output<typeof inputSchema>) => {
    const ops = edits.map((each) => ({ path, of: 'richtext', type: 'suggest', by, ...each }))
    return storedResult(await write(api, id, { type: 'doc', ops }))
  }
  server.registerTool('suggest_edits', { description, inputSchema, annotations }, suggest)
}

/** Some clients cut a description after 2,048 characters, so the examples have one of their own. */
const EDIT_DESCRIPTION = `Applies operations to a document, all or none, and merges them with concurrent edits.
If list_schemas covers the document, omit "of" and "types", and write a field of any type as read_document shows it:
{"path":["state"],"type":"assign","value":"done"}. Only its difference from the version that you read is stored.
Let "path" lead to the innermost record or object that you change: "set" keeps the fields that you omit, but replaces
each map, list or JSON value that you name as a whole. In "merge", null deletes a key. "ops" has examples.
Each operation sees the indices that the ones before it left. Text indices count UTF-16 code units.
An "of" that contradicts stored data is refused. Any string, array or object can be an "lww", which is only set whole.
Record fields take their types from other records. If none has the field, it becomes a plain value, unless you add
"types", such as {"title":"text","notes":"richtext"}. The application ignores a field of the wrong type, so ask the user
instead of guessing a type. The value of a rich text field is {"markdown":"..."}; prefer suggest_edits to change one.`

const OPS_EXAMPLES = `- Edit a record in a list, map or tree: {"path":["cards",ID],"of":"record","type":"set","values":{"done":true}}
- Append a record to a list: {"path":["cards"],"of":"rga","type":"create","values":{"title":"Soup"}}
- Move it: {"path":["cards"],"of":"rga","type":"move","id":ID,"before":OTHER_ID}
- Delete it: {"path":["cards"],"of":"rga","type":"delete","ids":[ID]}
- Edit a JSON object, which has no $id, by its index or key: {"path":["todos",0],"of":"ormap","type":"merge","value":{}}
- Insert plain values: {"path":["tags"],"of":"rga","type":"insert","index":0,"values":["sea"]}
- Delete a list element without $id: {"path":["todos"],"of":"rga","type":"delete","index":0}
- Replace a rich text: {"path":["body"],"of":"richtext","type":"set","markdown":"..."}
- Remove a key from a map: {"path":["people"],"of":"ormap","type":"remove","key":KEY}
- Set a top-level register: {"path":["status"],"of":"lww","set":"done"}
- Edit a top-level plain text: {"path":["title"],"of":"text","type":"insert","index":0,"text":"New "}, or "type":"delete"
  with "index" and "count"
- Count: {"path":["votes"],"of":"pncounter","type":"increment","by":2}, or "decrement"; also "gcounter", "bcounter"
- Add to a set: {"path":["labels"],"of":"orset","type":"add","elem":"new"}, or "remove"; also "gset", "2pset"
- Set a flag: {"path":["open"],"of":"ewflag","type":"enable"}, or "disable"; also "dwflag"
- Add a tree node: {"path":["pages"],"of":"tree","type":"create","parent":ID,"values":{"title":"Soup"}}
- Move it: {"path":["pages"],"of":"tree","type":"move","id":ID,"parent":OTHER_ID}; omit "parent" for the top level
- Delete it with its subtree: {"path":["pages"],"of":"tree","type":"delete","id":ID}`

function addEditDocument(server: McpServer, api: HostApi): void {
  const inputSchema = z.strictObject({
    id,
    type: z.string().default('doc').describe('The type of the document'),
    since: z.int().min(1).describe('The version of the read that `ops` are based on. Read again after each edit'),
    storeId: z.string().min(1).describe('From the same read. STORE_MISMATCH means a backup was restored: start over'),
    ops: z.array(z.looseObject({})).min(1).describe(OPS_EXAMPLES),
  })
  const annotations = { destructiveHint: true, openWorldHint: false }
  const turns = new KeyedMutex()
  const written = new Map<string, Written>()
  const edit = ({ id, ops, ...body }: z.output<typeof inputSchema>) =>
    turns.run(id, async () => {
      // Two edits of one version would merge like those of two people, and so insert the same text twice.
      const last = written.get(id)
      if (last?.storeId === body.storeId && body.since < last.version) throw new Error(STALE)
      // A missing parent in a patch is more likely a mistyped path than a wish to create it.
      const strict = ops.map((op) => (op.type === 'patch' ? { ...op, strict: true } : op))
      const answer = await write(api, id, { ...body, ops: strict })
      written.set(id, answer)
      return storedResult(answer)
    })
  server.registerTool('edit_document', { description: EDIT_DESCRIPTION, inputSchema, annotations }, edit)
}

function write(api: HostApi, id: string, body: object): Promise<Written> {
  return api.send('POST', `${routeOf(id)}/ops?snapshot=false`, body)
}

/** Omits the new version: used as `since`, it would claim concurrent edits that the agent has not read. */
const storedResult = ({ createdIds }: Written) => jsonResult({ stored: true, createdIds })
