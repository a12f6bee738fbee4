import { type Client, collection, type DocOf } from '@joinery/client'
import { defineSchema, json, lww, orSet, richText, text } from '@joinery/core'
import type { PeopleServer } from '../live/people.ts'

export const issue = defineSchema({
  title: text(),
  body: richText(),
  labels: orSet<string>(),
  owner: lww<{ name: string }>(),
  extra: json<{ notes?: { text: string }[] }>(),
})

export const issuesOf = (client: Client) =>
  collection(client, 'issue/', {
    schema: issue,
    fields: ['title', 'labels', 'owner.name'],
    searched: ['title', 'body', 'extra.notes.text'],
  })

export async function edit(client: Client, name: string, change: (root: DocOf<typeof issue>['root']) => void) {
  const doc = issuesOf(client).open(name)
  await doc.loaded
  doc.change((root) => change(root))
  await doc.saved()
  await doc.close()
}

export const write = (client: Client, name: string, title: string, body = '') =>
  edit(client, name, (root) => {
    root.title.set(title)
    root.body.clear()
    if (body) root.body.insert(0, body)
  })

export const idsOf = ({ items }: { readonly items: readonly { readonly id: string }[] }) => items.map(({ id }) => id)

export const search = (at: Pick<PeopleServer, 'call'>, who: string, query: Record<string, string>) =>
  at.call(who, 'GET', `search?${new URLSearchParams({ prefix: 'issue/', ...query })}`)
