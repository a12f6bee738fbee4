/** What `/openapi.json` says about the endpoints for a document's history and versions. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { EndpointDocsById } from '../../http/endpoint.ts'
import { jsonValue } from '../../http/schemas/operations.ts'
import { stateShape } from '../../http/schemas/shapes.ts'

const time = z.string().meta({ format: 'date-time' })

const patch = z.strictObject({
  type: z.enum(['set', 'unset', 'add', 'remove', 'insert', 'delete']),
  path: z.array(z.union([z.string(), z.number().int()])),
  value: jsonValue.optional(),
  elem: jsonValue.optional(),
  index: z.number().int().optional(),
  count: z.number().int().optional(),
})

const idRange = z.strictObject({ actor: z.string(), first: z.number().int(), last: z.number().int() })

const entry = z.strictObject({
  version: z.number().int().meta({ description: 'The document version after this entry.' }),
  changes: z.number().int().meta({ description: 'The number of changes combined in this entry.' }),
  who: z.string().optional().meta({ description: 'The server-verified author: `user:ID` or `node:NAME`.' }),
  node: z.string(),
  authors: z
    .array(z.strictObject({ who: z.string().optional(), node: z.string() }))
    .optional()
    .meta({ description: 'With `together=true`: all authors, if there were several.' }),
  madeAt: time.meta({ description: 'When the change was made, according to the device clock.' }),
  time: time.meta({ description: 'When the change was stored.' }),
  message: z.string().optional(),
  patches: z.array(patch),
  ids: z.array(idRange).optional().meta({ description: 'With `ids=true`: the ids of the written content.' }),
})

const historyAnswer = stateShape
  .extend({
    entries: z.array(entry).meta({ description: 'The entries, newest first.' }),
    next: z.number().int().optional().meta({ description: 'The `before` value for the next page, if any.' }),
  })
  .meta(component('History'))

const author = z.strictObject({
  who: z.string().optional().meta({ description: 'The server-verified author: `user:ID` or `node:NAME`.' }),
  node: z.string(),
})

const keptVersion = z
  .strictObject({
    version: z.number().int(),
    time: time.meta({ description: 'When the version was stored.' }),
    authors: z.array(author).meta({ description: 'For a checkpoint, the authors since the previous checkpoint.' }),
    name: z.string().optional().meta({ description: 'Absent for a checkpoint that nobody has named.' }),
    namedAt: time.optional(),
    namedBy: author.optional(),
  })
  .meta(component('KeptVersion'))

const versionList = stateShape
  .extend({ versions: z.array(keptVersion).meta({ description: 'The versions, newest first.' }) })
  .meta(component('KeptVersions'))

const namedVersion = stateShape.extend(keptVersion.shape).meta(component('NamedVersion'))

export const historyDocs: EndpointDocsById = {
  readHistory: {
    summary: 'Read the change history of a document',
    description:
      'Newest first. Changes that a device made within a minute form one entry, unless they have a message. Compacted history is not included.',
    answers: { 200: { description: 'One page.', schema: historyAnswer } },
  },
  listVersions: {
    summary: 'List the named versions and checkpoints of a document',
    description: 'These versions survive history compaction. Read one with `GET /v1/docs/{docID}?version=N`.',
    answers: { 200: { description: 'All named versions and checkpoints.', schema: versionList } },
  },
  nameVersion: {
    summary: 'Name a version, and keep it until it is deleted',
    description:
      'For writers. A request with `version` is idempotent. Set `replace` to rename a version named by another user.',
    answers: { 200: { description: 'The named version.', schema: namedVersion } },
  },
  deleteVersion: {
    summary: 'Delete a named version',
    description: 'For writers. The version can still be read while it is in the history or is a checkpoint.',
    answers: { 200: { description: 'The versions that remain.', schema: versionList } },
  },
}
