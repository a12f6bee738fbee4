// Release test: the rolling upgrade covers its main path in CI.
/**
 * Clients and servers of the released build (ab281bc) with those of today: on each server, both clients edit one
 * document at once.
 */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { freePort } from '@joinery/test-servers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { patienceMs } from '../vitest/patience.ts'
import { releasedCheckout } from './released-checkout.ts'

const released = await releasedCheckout('ab281bc')
const today = fileURLToPath(new URL('../..', import.meta.url))

const schemaOf = ({ defineSchema, text, pnCounter, orMap, lww }: typeof import('@joinery/core')) =>
  defineSchema({ body: text(), votes: pnCounter(), props: orMap(lww<number>()) })

/** The modules of a build. */
async function modulesOf(root: string) {
  const load = (path: string) => import(pathToFileURL(join(root, 'packages', path)).href)
  const core: typeof import('@joinery/core') = await load('core/src/index.ts')
  const { createClient }: typeof import('@joinery/client') = await load('client/src/index.ts')
  const { openSocket }: typeof import('@joinery/client/node') = await load('client/src/node.ts')
  return { core, createClient, openSocket }
}

async function startServer(
  root: string,
  options = ['serve', '--store', 'memory:'],
): Promise<{ url: string; stop(): Promise<void> }> {
  const url = `http://127.0.0.1:${await freePort()}`
  const command = join(root, 'packages/cli/bin/joinery.js')
  const child = spawn(process.execPath, [command, ...options, '--log-level', 'error', '--addr', new URL(url).host], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  await vi.waitFor(async () => expect((await fetch(`${url}/readyz`)).status).toBe(200), patienceMs)
  const stop = () =>
    new Promise<void>((resolve) => {
      child.once('exit', () => resolve())
      child.kill()
    })
  return { url, stop }
}

async function openOn(root: string, url: string, nodeId: string) {
  const { core, createClient, openSocket } = await modulesOf(root)
  const client = createClient({ url, tenant: 'acme', nodeId, openSocket })
  const doc = client.open('plan', schemaOf(core))
  await doc.ready
  return { client, doc }
}

describe('the released build and this one', () => {
  test.each(['released', 'today'])(
    'edit one document together on the server of %s',
    async (which) => {
      const server = await startServer(which === 'today' ? today : released)
      const first = await openOn(released, server.url, 'old-phone')
      first.doc.change(({ body }) => body.insert(0, 'plan: '))
      await first.doc.saved()
      const second = await openOn(today, server.url, 'new-phone')
      await vi.waitFor(() => expect(second.doc.root.body.toString()).toBe('plan: '), patienceMs)
      for (let i = 0; i < 300; i += 1) {
        const { doc } = i % 2 === 0 ? first : second
        doc.change(({ body, votes, props }) => {
          body.insert(body.length, String(i % 10))
          if (i % 7 === 0) votes.increment(1)
          if (i % 11 === 0) props.setLww(`key ${i}`, i)
        })
        if (i % 5 === 0) await doc.saved()
      }
      await Promise.all([first.doc.saved(), second.doc.saved()])
      await vi.waitFor(() => expect(first.doc.toJSON()).toEqual(second.doc.toJSON()), patienceMs)
      expect(second.doc.root.body.length).toBe(306)
      expect(second.doc.root.votes.value).toBe(43)
      await Promise.all([first.client.close(), second.client.close()])
      await server.stop()
    },
    120_000,
  )

  test('keep a catalog and its indexes whole across an upgrade', async () => {
    const data = mkdtempSync(join(tmpdir(), 'joinery-catalog-'))
    const ids: string[] = []
    for (const root of [released, today, today]) {
      const server = await startServer(root, ['catalog', 'serve', '--node-id', 'a', '--data', data])
      const listed = async (): Promise<string[]> => {
        const response = await fetch(`${server.url}/catalog/query?q=size>=0&sort=size&limit=1000`)
        const { items } = (await response.json()) as { items: { id: string }[] }
        return items.map(({ id }) => id)
      }
      expect(await listed()).toEqual(ids)
      for (let i = 0; i < 20; i += 1) {
        const id = `e${ids.length}`
        const headers = { 'content-type': 'application/json' }
        const body = JSON.stringify({ size: ids.length })
        await fetch(`${server.url}/images/add/${id}`, { method: 'POST', headers, body })
        ids.push(id)
      }
      expect(await listed()).toEqual(ids)
      await server.stop()
    }
    rmSync(data, { recursive: true })
  })
})
