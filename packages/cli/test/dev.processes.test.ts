/** `joinery dev`: a server together with a command that knows its address. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { command, joinery, joineryHere, serve, temporaryDirectory } from './joinery.ts'

const dev = (...words: readonly string[]) =>
  joinery(['dev', '--store', `sqlite:${join(temporaryDirectory(), 'dev.sqlite')}`, '--', ...words])

test('the command finds the server in JOINERY_URL, and joinery exits with its status', async () => {
  const ask = `fetch(process.env.JOINERY_URL + '/openapi.json').then(({ status }) => { console.log('API', status); process.exitCode = 7 })`
  expect(await dev(process.execPath, '-e', ask)).toMatchObject({
    code: 7,
    stdout: expect.stringMatching(/^Joinery \S+ is listening on http:\/\/127\.0\.0\.1:\d+\nAPI 200\n$/),
  })
})

test('prints the address of the console in a terminal', async () => {
  const ask = `fetch(process.env.JOINERY_URL + '/console').then(({ ok }) => { process.exitCode = ok ? 0 : 1 })`
  const args = ['dev', '--store', 'memory:', '--', process.execPath, '-e', ask]
  const { code, stdout, stderr } = await joineryHere(args, {}, true)
  expect([code, stderr]).toEqual([0, expect.stringContaining(`console ${/http:\S+/.exec(stdout)}/console\n`)])
})

test('reports a command that does not exist', async () => {
  const { code, stderr } = await dev('vitte')
  expect([code, stderr]).toEqual([2, expect.stringContaining('vitte cannot be run')])
})

test('both end on a signal', async () => {
  const store = `sqlite:${join(temporaryDirectory(), 'dev.sqlite')}`
  const wait = `console.log('pid ' + process.pid); setInterval(() => {}, 1000)`
  const running = await serve(['--store', store, '--', process.execPath, '-e', wait], {}, ['dev'])
  await expect.poll(running.stdout).toContain('pid ')
  const [, pid = ''] = /pid (\d+)/.exec(running.stdout()) ?? []
  expect(await running.stop()).toBe(0)
  expect((await command('kill', ['-0', pid])).code).not.toBe(0)
})
