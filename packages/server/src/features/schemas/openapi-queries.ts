/** Describes the routes that list and search documents, from their endpoints. */
import type { JsonObject } from '@joinery/core/internal'
import * as z from 'zod'
import { answersOf } from '../../http/describe.ts'
import type { AddedEndpoint } from '../../http/endpoint.ts'

const QUERIES = ['listFields', 'searchDocuments']
/** The dialect, the metadata of `component`, and the patterns of parameters that are described as integers. */
const OMITTED = ['$schema', '_internal', 'pattern']

export interface DescribedQuery {
  readonly path: string
  readonly operationId: string
  readonly description: string
  readonly parameters: readonly JsonObject[]
  readonly answer: JsonObject
}

export function queriesIn(added: readonly AddedEndpoint[]): DescribedQuery[] {
  return added.flatMap(({ endpoint: { path, operationId, description = '', query, answers = {} } }) => {
    if (!QUERIES.includes(operationId)) return []
    const { properties, required } = jsonSchemaOf(query) as { properties: JsonObject; required?: string[] }
    const parameters = Object.entries(properties).map(([name, schema]) => ({
      name,
      in: 'query',
      required: required?.includes(name) === true,
      schema,
    }))
    return {
      path,
      operationId,
      description,
      parameters,
      answer: jsonSchemaOf(answersOf({ answers })[200]?.schema as z.ZodType),
    }
  })
}

function jsonSchemaOf(type: z.ZodType): JsonObject {
  const text = JSON.stringify(z.toJSONSchema(type, { io: 'input' }))
  return JSON.parse(text, (key, value) => (OMITTED.includes(key) ? undefined : value))
}
