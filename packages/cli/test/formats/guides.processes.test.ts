// Release test: starts the command several times.

import { joineryCommand } from '@joinery/test-servers'
import { expect, test } from 'vitest'
import { codeBlocks } from '../../../../scripts/vitest/guides.ts'
import { command, serve, temporaryDirectory } from '../joinery.ts'

test.each(['maps', 'linked-data'])('the commands of the %s guide print what it says', async (guide) => {
  const [page, directory] = [`docs/guides/${guide}/commands.md`, temporaryDirectory()]
  const STORE = `sqlite:${directory}/store`
  const { url } = await serve(['--store', STORE])
  const prelude = `cd '${directory}'; joinery() { '${process.execPath}' '${joineryCommand()}' "$@"; }`
  const script = [prelude, ...codeBlocks(page, 'sh')].join('\n').replaceAll('http://localhost:8080', url)
  const { stdout, stderr } = await command('bash', ['-ec', script], { STORE, JOINERY_URL: url })
  expect(stdout.trim(), stderr).toBe(codeBlocks(page, 'console').join('').trim())
})
