/** The trace of one edit over two servers on one PostgreSQL, from the key press to the other screen. */
import { traceEdits } from '@joinery/client/tracing'
import { defineSchema, lww } from '@joinery/core'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import type { PeopleServer } from '../live/people.ts'
import { startTeam } from '../live/team.ts'
import { printTrace, startCollector } from './collector.ts'

const schema = defineSchema({ title: lww<string>() })

test('author, both servers and reader record the same trace', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const { endpoint, spans } = await startCollector()
  const start = async (serviceName: string): Promise<PeopleServer> => {
    const store = await postgresStore({ url: postgres.url })
    onTestFinished(() => store.close())
    return startTeam({ store, traces: { endpoint, serviceName } })
  }
  const [here, there] = [await start('server-1'), await start('server-2')]
  const clients = [here.client('anna'), there.client('ben')] as const
  const [anna, ben] = [clients[0].open('plan', schema), clients[1].open('plan', schema)]
  for (const doc of [anna, ben]) await expect.poll(() => doc.status.connection).toBe('live')
  anna.change((root) => root.title.set('Lunch'))
  await expect.poll(() => ben.toJSON()).toEqual({ title: 'Lunch' })
  await anna.saved()
  for (const client of clients) traceEdits(client, { endpoint, serviceName: 'app' })
  anna.change((root) => root.title.set('Soup'))
  await expect.poll(() => ben.toJSON()).toEqual({ title: 'Soup' })
  // The servers have also recorded the edit before.
  const traced = () => {
    const traceId = spans.find(({ service }) => service === 'app/anna')?.traceId
    return spans.filter((span) => span.traceId === traceId)
  }
  await expect
    .poll(() =>
      traced()
        .map(({ name }) => name)
        .sort(),
    )
    .toEqual(['edit', 'relay', 'show', 'store'])
  console.info(printTrace(traced()))
  const [edit, ...others] = traced().toSorted((one) => (one.name === 'edit' ? -1 : 1))
  expect(edit).toMatchObject({ traceId: expect.stringMatching(/^[0-9a-f]{32}$/), service: 'app/anna' })
  expect(edit).not.toHaveProperty('parentSpanId')
  for (const span of others) expect(span.parentSpanId).toBe(edit?.spanId)
  const serviceOf = (name: string) => traced().find((span) => span.name === name)?.service
  expect(serviceOf('store')).toMatch('server-1/')
  expect(serviceOf('relay')).toMatch('server-2/')
  expect(serviceOf('show')).toBe('app/ben')
})
