import {
  defineSchema,
  dwFlag,
  json,
  list,
  lww,
  orMap,
  orSet,
  pnCounter,
  richText,
  struct,
  text,
  tree,
} from '@joinery/core'
import type { Schemas } from '@joinery/core/json-schema'
import type { PeopleServer } from '../live/people.ts'
import { startTeam } from '../live/team.ts'

export const issue = defineSchema({
  title: text(),
  status: lww<string>(),
  body: richText(),
  labels: orSet<string>(),
  votes: pnCounter(),
  steps: list(struct({ text: text(), done: dwFlag(), notes: richText() })),
  people: orMap(struct({ name: lww<string>() })),
  outline: tree(struct({ title: text() })),
  extra: json(),
})

export const DOC = 'docs/issue%2F1'

export const startIssues = (given: Schemas[string] = { schema: issue, editor: 'tiptap' }): Promise<PeopleServer> =>
  startTeam({ schemas: { 'issue/': given } })

export const read = async (at: PeopleServer) => (await at.call('backend', 'GET', DOC)).json

export async function openIssue(at: PeopleServer) {
  const doc = at.client('anna').open('issue/1', issue)
  await doc.loaded
  return doc
}
