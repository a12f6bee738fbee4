/** The server is killed between relay and flush. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { client } from '../live/support.ts'
import { startServer } from '../support/server-process.ts'
import { openNotes, schema, shows, type } from './notes.ts'

test.each([
  { author: 'stays', waitMsMax: 30_000, body: '..ab' },
  { author: 'leaves', waitMsMax: 50, body: '..b' },
])('an edit behind a lost one is saved if the first author $author', async ({ author, waitMsMax, body }) => {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-early-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [store, port] = [`sqlite:${join(folder, 'store.sqlite')}`, await freePort()]
  const child = fork(new URL('./stalling-server.mjs', import.meta.url), [store, `${port}`], { execArgv: [] })
  onTestFinished(() => void child.kill('SIGKILL'))
  await once(child, 'message')
  const url = `http://127.0.0.1:${port}`
  const clients = [client(url, 'ann'), client(url, 'ben')] as const
  const [ann, ben] = await openNotes(clients, { waitMsMax })
  child.send('stall')
  await once(child, 'message')

  type(ann, 'a')
  await shows(ben, '..a')
  type(ben, 'b')
  await shows(ann, '..ab')
  child.kill('SIGKILL')
  await once(child, 'exit')
  expect([ann.status.pending, ben.status.pending]).toEqual([1, 1])
  if (author === 'leaves') await clients[0].close()

  const server = await startServer(store, port)
  onTestFinished(() => server.kill())
  await ben.saved()
  const fresh = client(url, 'eve').open('note', schema)
  await fresh.loaded
  expect([fresh.toJSON().body, ben.toJSON().body, ben.refused.list]).toEqual([body, body, []])
})
