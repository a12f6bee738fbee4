import { joineryCommand } from '@joinery/test-servers'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { expect, test } from 'vitest'
import { joinery, joineryHere } from '../joinery.ts'

import { connectAgent, id, startServer } from './agent.ts'

function connect(url: string, flags: readonly string[], env: Record<string, string>) {
  const args = [joineryCommand(), 'mcp', '--url', url, '--tenant', 'acme', ...flags]
  return connectAgent(new StdioClientTransport({ command: process.execPath, args, env }))
}

test('an agent has only the role and the documents of its key', async () => {
  const { url, stop, store, write } = await startServer()
  await write('payroll', { path: ['total'], of: 'gcounter', type: 'increment' })
  const limits = ['--tenant', 'acme', '--name', 'agent', '--role', 'reader', '--documents', 'plans/*']
  const { stdout } = await joineryHere(['keys', 'create', ...store, ...limits])
  const { call, tools } = await connect(url, ['--mode', 'suggest'], {
    JOINERY_API_KEY: /jk_\S+/.exec(stdout)?.[0] ?? '',
  })
  expect(await tools()).not.toContain('edit_document')
  expect((await call('list_documents')).documents).toMatchObject([{ id }])
  await expect(call('read_document', { id: 'payroll' })).rejects.toThrow('PERMISSION_DENIED')
  const edits = [{ find: 'leafs', replace: 'leaves' }]
  await expect(call('suggest_edits', { id, path: ['body'], edits })).rejects.toThrow('PERMISSION_DENIED')
  await stop()
  await expect(call('list_documents')).rejects.toThrow(`${url} did not respond`)
})

test('the command exits when its input ends, and refuses two credentials', async () => {
  const args = ['mcp', '--tenant', 'acme']
  expect(await joinery(args)).toEqual({ code: 0, stdout: '', stderr: '' })
  expect(await joineryHere(args, { JOINERY_API_KEY: 'a', JOINERY_TOKEN: 'b' })).toMatchObject({ code: 2 })
})
