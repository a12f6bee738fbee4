/** A document that an application has open, and a back end that reaches it over HTTP. */
import {
  defineSchema,
  ewFlag,
  gCounter,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  pnCounter,
  richText,
  struct,
  text,
  tree,
} from '@joinery/core'
import { expect } from 'vitest'
import { until } from '../live/harness.ts'
import { startPeople } from '../live/people.ts'

const card = struct({
  title: text(),
  done: lww<boolean>(),
  votes: pnCounter(),
  tags: orSet<string>(),
  owner: mvRegister<string>(),
  notes: richText(),
  steps: list(struct({ name: lww<string>(), checked: ewFlag() })),
})

export const schema = defineSchema({
  cards: list(card),
  people: orMap(struct({ name: text(), age: lww<number>() })),
  pages: tree(struct({ title: text() })),
  settings: struct({ theme: lww<string>() }),
  scores: orMap(pnCounter()),
  lines: list(text()),
  views: gCounter(),
  body: richText(),
})

export async function openBoard() {
  const at = await startPeople()
  const doc = at.client('backend', { nodeId: 'phone' }).open('board', schema)
  await doc.loaded
  const call = (method: string, path: string, body?: object) => at.call('backend', method, `docs/board${path}`, body)
  /** Sends a request that must succeed, and waits until the application has its effect. */
  const write = async (method: string, path: string, body: object) => {
    const { status, json } = await call(method, path, body)
    expect(status, JSON.stringify(json)).toBeLessThan(300)
    const mark = { path: ['mark'], of: 'lww', set: json.version }
    await call('POST', '/ops', { type: 'doc', ops: [mark] })
    await until(() => (doc.toJSON() as { mark?: number }).mark === json.version)
    return json
  }
  return {
    at,
    doc,
    call,
    write,
    ops: (ops: object[], since = 0) => write('POST', '/ops', { type: 'doc', since, ops }),
    /** Edits in the application, and returns the version that has the edit. */
    async edit(mutate: Parameters<typeof doc.change>[0]): Promise<number> {
      doc.change(mutate)
      await doc.saved()
      return (await call('GET', '')).json.version
    },
  }
}
