/** A request and the edits of a device that reach the server in either order. */
import {
  actorId,
  Doc,
  defineSchema,
  HybridClock,
  type RichText,
  replicaId,
  richText,
  type Struct,
  specOf,
} from '@joinery/core'
import { fromMarkdown, toHtml, toMarkdown } from '@joinery/prosemirror/markdown'
import { expect } from 'vitest'
import { FORMATS, type Format } from '../../src/api/rich-text-formats.ts'
import { applyLate } from '../../src/content/late/repair.ts'
import { writeRichText } from '../../src/content/rich-text/converters.ts'
import { isServerActor } from '../../src/documents/recovery.ts'

export const schema = defineSchema({ body: richText() })
export const actor = (name: string) => ({
  id: actorId(replicaId(name), new Uint8Array(12)),
  clock: new HybridClock(() => 0),
})
const stored = (doc: Pick<Doc, 'field'>) => doc.field('body', specOf<Struct>('struct'))
export const normal = (markdown: string) => toMarkdown(fromMarkdown(markdown))
export const table = (...rows: string[]) => [rows[0], rows[0]!.replace(/[^|]+/g, '-'), ...rows.slice(1)].join('\n')

export const SEEDS = process.env.JOINERY_SOAK ? 400 : 10

export function random(seed: number) {
  let state = seed * 7919
  const below = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647
    return state % limit
  }
  return { below, pick: <T>(items: readonly T[]) => items[below(items.length)]! }
}

export interface Story {
  readonly format: Format
  /** Whether the edits arrive after the request. */
  readonly isOffline: boolean
  readonly user?: string
  /** What an earlier request had written. */
  readonly first?: string
}

export const STORIES = FORMATS.flatMap((format) => [false, true].map((isOffline): Story => ({ format, isOffline })))

export type Edit = (body: RichText) => void

/** @param edits each arrives by itself. */
export function merged(before: string, after: string, edits: Edit | readonly Edit[], story: Story) {
  const { format, isOffline, user = 'ann', first = before } = story
  const server = new Doc({ actor: actor('server'), incarnation: 'one' })
  for (const markdown of [first, before])
    server.change(() => writeRichText(stored(server), stored(server), { markdown }))
  const seen = Doc.load(server.snapshot(), { actor: actor('past') })
  const device = Doc.load(server.snapshot(), { schema, actor: actor(user) })
  const changes = [edits].flat().flatMap((edit) => device.change(({ body }) => edit(body)) ?? [])
  const tree = fromMarkdown(after)
  const sent = { markdown: after, html: toHtml(tree), prosemirror: JSON.parse(JSON.stringify(tree)) }[format]
  if (!isOffline) for (const change of changes) server.apply(change)
  server.change(() => writeRichText(stored(server), stored(seen), { [format]: sent }))
  const late = { seen, texts: [stored(server)], isServer: isServerActor }
  if (isOffline) for (const change of changes) applyLate(server, { ...late, changes: [change] })
  device.apply(server.changesSince(device.version())!)
  const body = richText().handle(stored(server))
  expect(device.root.body.toJSON()).toEqual(body.toJSON())
  // The result can be edited further.
  const next = { type: 'doc', content: [...body.toJSON().content, { type: 'horizontal_rule' }] }
  const prosemirror = JSON.parse(JSON.stringify(next))
  server.change(() => writeRichText(stored(server), stored(server), { prosemirror }))
  expect(body.toJSON()).toEqual(next)
  return device.root.body
}
