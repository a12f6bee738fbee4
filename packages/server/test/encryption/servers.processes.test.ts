/** Identities and key logs where two servers share one PostgreSQL. */
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { connectedServers, patient } from '../peers/servers.ts'
import { createDiary, link } from './encrypted-document.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

test('exactly one of several simultaneous appends succeeds, while somebody types', async () => {
  const doc = await createDiary(await startPeople({ store: postgres.url }))
  const services = (await connectedServers(postgres.url, patient)).map(({ service }) => service)
  const caller = { tenant: 'acme', node: 'backend' }
  const codesOf = async (calls: readonly unknown[]) =>
    (await Promise.allSettled(calls)).map((each) => (each.status === 'fulfilled' ? 'OK' : each.reason.code))
  let previous = ''
  for (const [at, hashes] of ['ab', 'cd', 'ef', 'gh', 'ij'].entries()) {
    const request = { at, entries: ['x'.repeat(131_072)] }
    const appended = await codesOf(services.map(({ identities }) => identities?.append(caller, 'user:anna', request)))
    doc.change((root) => root['joinery:envelopes'].set(hashes, 'sealed'))
    const linked = await codesOf(
      services.map(({ keyLogs }, i) => keyLogs?.append(caller, 'diary', link(previous, hashes.charAt(i)))),
    )
    for (const codes of [appended, linked]) expect(codes.toSorted()).toEqual(['OK', 'PRECONDITION_FAILED'])
    previous = hashes.charAt(linked.indexOf('OK'))
  }
  const puts = services.map((service) => service.put(caller, 'diary', { type: 'doc', value: {} }))
  expect(await codesOf(puts)).toEqual(['DOCUMENT_ENCRYPTED', 'DOCUMENT_ENCRYPTED'])
})
