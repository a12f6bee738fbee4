/** What a restored server keeps of its settings, as docs/guides/data.md says. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

async function said(...args: string[]): Promise<string> {
  const finished = await joineryHere(args)
  expect(finished, finished.stderr).toMatchObject({ code: 0 })
  return finished.stdout
}

test('a backup has limits and keys and says that it lacks webhooks, which a migration moves', async () => {
  const directory = temporaryDirectory()
  const [from, to] = ['from', 'to'].map((name) => `sqlite:${join(directory, name)}`) as [string, string]
  const receiver = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void receiver.close())
  await new Promise((resolve) => receiver.once('listening', resolve))

  const server = await serveHere(['--store', from, '--private-webhooks'])
  const asTenant = ['--url', server.url, '--tenant', 'acme']
  await said('webhooks', 'add', `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`, ...asTenant)
  expect(await said('webhooks', 'ls', ...asTenant)).toContain('wh_')
  await said('limits', 'set', 'acme', '--documents', '7', '--store', from)
  const key = (await said('keys', 'create', '--tenant', 'acme', '--store', from)).trim()
  const file = join(directory, 'backup.jsonl')
  const leftOut = { code: 0, stderr: expect.stringContaining('1 webhook is not included (1 for tenant acme)') }
  expect(await joineryHere(['backup', '--store', from, file])).toMatchObject(leftOut)
  await server.stop()
  expect(await joineryHere(['backup', '--store', from, `${file}.2`])).toMatchObject(leftOut)
  await said('migrate', '--from', from, '--to', `${to}-migrated`)
  const migrated = await serveHere(['--store', `${to}-migrated`, '--private-webhooks'])
  const moved = await joineryHere(['webhooks', 'ls', '--url', migrated.url, '--tenant', 'acme'], {
    JOINERY_API_KEY: key,
  })
  expect(moved.stdout).toContain('wh_')
  await migrated.stop()

  const restore = await joineryHere(['restore', file, '--store', to])
  expect(restore).toMatchObject({ code: 0, stderr: expect.stringContaining('Backups contain no webhooks') })
  expect(await said('limits', 'ls', '--store', to)).toBe(await said('limits', 'ls', '--store', from))
  const restored = await serveHere(['--store', to])
  const listed = await joineryHere(['webhooks', 'ls', '--url', restored.url, '--tenant', 'acme'], {
    JOINERY_API_KEY: key,
  })
  expect(listed).toMatchObject({ code: 0, stdout: expect.not.stringContaining('wh_') })
  await restored.stop()
})
