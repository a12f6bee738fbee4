/**
 * Live lists of selected fields from documents of one kind, for showing thousands without opening them.
 *
 *     const cards = collection(client, 'card/', { schema: cardSchema, fields: ['title', 'status', 'due'] })
 *     const open = cards.find({ where: { status: 'open' }, sort: 'due', limit: 50 })
 *     open.subscribe(() => render(open.items))
 */

import { type Container, type FieldSpecs, HybridClock, type Schema } from '@joinery/core'
import { BareDoc } from '@joinery/core/internal'
import { facadeOf, unproxied } from '@joinery/http-client/internal'
import { type ListQuery, type PlainValue, RemoteList } from '@joinery/sync'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { ClientContext } from '../document/context.ts'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import { isWaiting, outboxOf } from '../outbox/outbox.ts'
import type { Collection, CollectionOptions, DocumentList, ListField } from './collection-types.ts'
import { deviceLists } from './device-lists.ts'
import { KeptDocuments } from './kept-documents.ts'
import { ListSource, type ListSourceOptions } from './list-source.ts'
import { LiveList, queryOf } from './live-list.ts'
import { returnLostDocuments } from './lost-documents.ts'
import { SearchList } from './search/search-list.ts'
import { rowReader, shownDocument } from './shown-fields.ts'
import { warnOfUnmigrated } from './unmigrated.ts'

/** Creates a collection for an id prefix, such as `card/`. Throws `CLIENT_ARGUMENT` for an invalid client. */
export function collection<S extends FieldSpecs, K extends ListField<S>>(
  client: Client,
  prefix: string,
  { schema, fields, searched = fields, ...defaults }: CollectionOptions<S, K>,
): Collection<S, K> {
  const { context } = partsOf(client)
  const shown = emptyValues(schema, fields, context)
  const open = (id: string, options?: OpenOptions): OpenDoc<S> => client.open(id, schema, { ...defaults, ...options })
  return {
    find({ keep = false, search, ...asked } = {}) {
      const source = sourceFor(unproxied(client), schema, {
        prefix,
        fields: shown,
        open,
      })
      const kept = keep ? new KeptDocuments(open) : undefined
      const query = { fields: shown, ...asked } as ListQuery
      const askServer = (sent: ListQuery, held?: KeptDocuments) =>
        new LiveList<FieldSpecs, never>(client, source, sent, held)
      const request = { prefix, query, kept, open, queryOf, RemoteList, shownDocument, askServer }
      const onDevice = deviceLists.get(partsOf(client).documents)
      const list = search?.trim()
        ? new SearchList({ ...request, client, source, schema: schema as Schema, text: search, searched })
        : onDevice?.covers(prefix)
          ? onDevice.find(request)
          : askServer(query, kept)
      return facadeOf(list as DocumentList<S, K>, [
        'items',
        'isLive',
        'refusal',
        'search',
        'loaded',
        'subscribe',
        'close',
      ])
    },
    open: (name, options) => open(prefix + name, options),
  }
}

interface SourceOptions extends Pick<ListSourceOptions, 'prefix' | 'fields'> {
  readonly open: (id: string) => Pick<OpenDoc, 'close'>
}

interface Known {
  readonly schema: unknown
  readonly source: ListSource
}

/** Caches list sources, because an application may create the same collection repeatedly. */
const sources = new WeakMap<Client, Map<string, Known>>()

function sourceFor<S extends FieldSpecs>(
  client: Client,
  schema: Schema<S>,
  { prefix, fields, open }: SourceOptions,
): ListSource {
  const all = sources.get(client) ?? new Map<string, Known>()
  const key = JSON.stringify([prefix, fields])
  const known = all.get(key)
  if (known?.schema === schema) return known.source
  const { context, documents } = partsOf(client)
  const outbox = outboxOf(partsOf(client))
  const { migrations = [] } = schema
  const rowOf = rowReader(fields, migrations.length > 0 ? schema.fields : {})
  const source = new ListSource({
    context,
    documents,
    outbox,
    prefix,
    fields,
    rowOf,
    name: key,
    schema: schema as Schema,
  })
  if (![...all.values()].some((each) => each.source.prefix === prefix)) returnLostDocuments(partsOf(client), prefix)
  sources.set(client, all.set(key, { schema, source }))
  const migration = migrations.at(-1)
  if (migration !== undefined) {
    warnOfUnmigrated(client, prefix, migration.name).catch((error) =>
      console.warn(`Joinery: cannot tell whether the documents of "${prefix}" are migrated`, error),
    )
  }
  // Lists learn of edits from handles, so those of an earlier run are shown by loading their documents once.
  Promise.resolve(outbox.loaded)
    .then(() => [...outbox.entries].filter(([id, entry]) => id.startsWith(prefix) && isWaiting(entry)))
    .then((waiting) => Promise.all(waiting.map(async ([id]) => open(id).close())))
    .catch(() => {
      // The client is closed, or the application has the document open with another schema.
    })
  return source
}

/** Returns the value that each field has when unset, such as 0 for a counter and null for a register. */
function emptyValues<S extends FieldSpecs>(
  schema: Schema<S>,
  fields: readonly string[],
  { drawActorId }: Pick<ClientContext, 'drawActorId'>,
): Readonly<Record<string, PlainValue>> {
  const actor = { id: drawActorId(), clock: new HybridClock(() => 0) }
  const { root } = new BareDoc<S>({ schema, actor, incarnation: 'empty' })
  const emptyOf = (name: string): PlainValue => {
    const value = (root[name] as Container | undefined)?.toJSON() ?? null
    return typeof value === 'object' ? null : value
  }
  return Object.fromEntries(fields.map((name) => [name, emptyOf(name)]))
}
