// Release test: starts many processes.
/**
 * What happens at the other end: keys that expire, servers that stop, are put back, or begin anew; and storages that
 * are copied.
 */
import { execFile } from 'node:child_process'
import { copyFileSync, cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { defineSchema, gCounter, list } from '@joinery/core'
import { sqliteStore } from '@joinery/storage/sqlite'
import { joineryCommand } from '@joinery/test-servers'
import { afterEach, describe, expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { temporaryDirectory } from '../../../../scripts/vitest/temporary-directory.ts'
import type { LiveDoc } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { client, clients, until } from './support.ts'

const schema = defineSchema({ visits: gCounter(), items: list<string>() })
const directory = temporaryDirectory()
const servers: ServerProcess[] = []

async function start(...args: Parameters<typeof startServer>): Promise<ServerProcess> {
  const server = await startServer(...args)
  servers.push(server)
  return server
}

function edit(doc: LiveDoc<(typeof schema)['fields']>, label: string): void {
  doc.change((root) => {
    root.visits.increment(1)
    root.items.push(label)
  })
}

afterEach(async () => {
  for (const each of servers.splice(0)) await each.kill()
})

describe('keys', () => {
  it('are asked for again when the server takes the one before no longer', async () => {
    const store = `sqlite:${join(directory, 'keys.sqlite')}`
    // Only a server makes a store.
    await (await start(store)).stop()
    const run = promisify(execFile)
    const { stdout } = await run(process.execPath, [
      joineryCommand(),
      'keys',
      'create',
      '--store',
      store,
      '--tenant',
      'acme',
      '--name',
      't',
    ])
    const key = /jk_\S+/.exec(stdout)?.[0] as string
    const server = await start(store)
    let asked = 0
    const one = client(server.url, 'anna', {
      auth: async () => {
        asked += 1
        if (asked === 2) throw new Error('the issuer is away')
        return asked < 4 ? 'jk_expired' : key
      },
    })
    const doc = one.open('doc', schema)
    await doc.ready
    edit(doc, 'a')
    await doc.saved()
    expect(asked).toBe(4)
    const wrong = client(server.url, 'anna', { auth: 'jk_wrong' })
    await until(() => wrong.status.lastError?.code === 'CLIENT_UNAUTHENTICATED', 'told')
    expect(wrong.status.online).toBe(false)
  })
})

describe('a server that stops', () => {
  it('is left in peace until its window, and what was edited meanwhile is sent', async () => {
    const store = `sqlite:${join(directory, 'drain.sqlite')}`
    const first = await start(store)
    const line = await startProxy(first.port)
    const one = client(line.url, 'anna')
    const doc = one.open('doc', schema)
    await doc.ready
    edit(doc, 'before')
    await doc.saved()
    await first.stop()
    await until(() => doc.status.connection === 'offline', 'offline')
    expect(one.status.lastError?.message).toContain('shutting down')
    edit(doc, 'meanwhile')
    const second = await start(store)
    line.redirect(second.port)
    await doc.saved()
    expect(doc.status.pending).toBe(0)
    await line.close()
  })
})

/** Takes the place of a server, with the data it had when the copy was made. */
async function putBack(path: string, running: ServerProcess): Promise<ServerProcess> {
  await running.kill()
  for (const end of ['-wal', '-shm', '.fence']) rmSync(`${path}${end}`, { force: true })
  copyFileSync(`${path}.backup`, path)
  return start(`sqlite:${path}`)
}

async function backUp(path: string, running: ServerProcess): Promise<ServerProcess> {
  await running.stop()
  copyFileSync(path, `${path}.backup`)
  return start(`sqlite:${path}`)
}

describe('a server that was put back to an earlier state', () => {
  it('gets again what it had acknowledged since', async () => {
    const path = join(directory, 'restored.sqlite')
    const first = await start(`sqlite:${path}`)
    const line = await startProxy(first.port)
    const doc = client(line.url, 'anna', {
      storage: sqliteStore({ path: join(directory, 'restored-client.sqlite') }),
    }).open('doc', schema)
    await doc.ready
    edit(doc, '0')
    await doc.saved()
    line.cut()
    const second = await backUp(path, first)
    line.redirect(second.port)
    line.restore()
    for (let i = 1; i < 5; i += 1) edit(doc, `${i}`)
    await doc.saved()
    line.cut()
    const third = await putBack(path, second)
    line.redirect(third.port)
    line.restore()
    edit(doc, '5')
    await doc.saved()
    const reader = client(third.url, 'ben').open('doc', schema)
    await until(() => reader.root.visits.value === 6, 'all of it')
    expect(reader.root.items.toJSON()).toEqual(['0', '1', '2', '3', '4', '5'])
    expect(doc.refused.list).toEqual([])
    await line.close()
  })

  it('gets from one device what everybody had written, also those who never come back', async () => {
    const path = join(directory, 'restored-for-all.sqlite')
    const first = await start(`sqlite:${path}`)
    const line = await startProxy(first.port)
    const storage = sqliteStore({ path: join(directory, 'restored-for-all-client.sqlite') })
    const anna = client(line.url, 'anna', { storage }).open('doc', schema)
    const read = client(line.url, 'reader').open('only read', schema)
    await Promise.all([anna.ready, read.ready])
    edit(anna, 'before')
    await anna.saved()
    line.cut()
    const second = await backUp(path, first)
    const gone = client(second.url, 'gone')
    const [doc, other] = [gone.open('doc', schema), gone.open('only read', schema)]
    await Promise.all([doc.ready, other.ready])
    for (const each of [doc, other]) edit(each, 'by who is gone')
    await Promise.all([doc.saved(), other.saved()])
    const put = await fetch(`${second.url}/v1/docs/doc/ops`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-tenant-id': 'acme', 'x-node-id': 'curl' },
      body: JSON.stringify({ type: 'doc', ops: [{ path: ['visits'], of: 'gcounter', type: 'increment', by: 5 }] }),
    })
    expect(put.status).toBe(200)
    line.redirect(second.port)
    line.restore()
    await until(() => anna.root.visits.value === 7 && read.root.visits.value === 1, 'what the others wrote')
    await gone.close()
    line.cut()
    edit(anna, 'offline')
    const third = await putBack(path, second)
    line.redirect(third.port)
    line.restore()
    await anna.saved()
    const later = client(third.url, 'later')
    const [all, begunAgain] = [later.open('doc', schema), later.open('only read', schema)]
    await until(() => all.root.visits.value === 8 && begunAgain.root.visits.value === 1, 'all of it')
    expect(all.root.items.toJSON()).toEqual(['before', 'by who is gone', 'offline'])
    expect(anna.status).toMatchObject({ pending: 0, refused: 0 })
    edit(all, 'after')
    await until(() => anna.root.items.length === 4, 'going on')
    await line.close()
  })

  it('gets it from whoever comes first, and from the others nothing twice', async () => {
    const path = join(directory, 'restored-for-two.sqlite')
    const first = await start(`sqlite:${path}`)
    const lines = [await startProxy(first.port), await startProxy(first.port)] as const
    const [anna, ben] = lines.map(({ url }, i) => client(url, `device-${i}`).open('doc', schema)) as [
      LiveDoc<(typeof schema)['fields']>,
      LiveDoc<(typeof schema)['fields']>,
    ]
    await Promise.all([anna.ready, ben.ready])
    edit(anna, 'before')
    await anna.saved()
    for (const line of lines) line.cut()
    const second = await backUp(path, first)
    for (const line of lines) {
      line.redirect(second.port)
      line.restore()
    }
    await until(() => ben.root.visits.value === 1, 'the first edit')
    edit(ben, 'by ben')
    await until(() => anna.root.visits.value === 2, 'what ben wrote')
    edit(anna, 'by anna')
    await anna.saved()
    for (const line of lines) line.cut()
    const third = await putBack(path, second)
    const reader = client(third.url, 'reader').open('doc', schema)
    lines[0].redirect(third.port)
    lines[0].restore()
    for (const doc of [anna, reader]) await until(() => doc.root.visits.value === 3, 'what anna had')
    lines[1].redirect(third.port)
    lines[1].restore()
    for (const doc of [anna, ben, reader]) await until(() => doc.root.visits.value === 3, 'all of it')
    await until(() => anna.status.connection === 'live' && ben.status.connection === 'live', 'going on')
    expect(anna.status).toMatchObject({ pending: 0, refused: 0, lastError: undefined })
    for (const doc of [anna, ben, reader]) {
      expect(doc.root.items.toJSON()).toEqual(['before', 'by ben', 'by anna'])
      expect(doc.refused.list).toEqual([])
    }
    for (const line of lines) await line.close()
  })
})

describe('a storage that was copied', () => {
  it('both copies go on, under actors of their own, and what was pending in both arrives once', async () => {
    const server = await start()
    const paths = [join(directory, 'copied-1'), join(directory, 'copied-2')]
    const storage = (i: number) => sqliteStore({ path: join(paths[i] as string, 'client.sqlite') })
    const first = client(server.url, 'anna', { storage: storage(0) }).open('doc', schema)
    await first.ready
    edit(first, 'stored')
    await first.saved()
    await clients.pop()?.close()
    const offline = client(closedUrl, 'anna', { storage: storage(0) }).open('doc', schema)
    await offline.ready
    edit(offline, 'pending')
    await clients.pop()?.close()
    cpSync(paths[0] as string, paths[1] as string, { recursive: true })
    const both = [0, 1].map((i) => client(server.url, 'anna', { storage: storage(i) }).open('doc', schema))
    await Promise.all(both.map((doc) => doc.ready))
    for (const [i, doc] of both.entries()) edit(doc, `by copy ${i}`)
    await Promise.all(both.map((doc) => doc.saved()))
    const reader = client(server.url, 'ben').open('doc', schema)
    await until(() => reader.root.visits.value === 4, 'all of it')
    expect(reader.root.items.toJSON().toSorted()).toEqual(['by copy 0', 'by copy 1', 'pending', 'stored'])
    expect(both.flatMap((doc) => doc.refused.list)).toEqual([])
  })
})
