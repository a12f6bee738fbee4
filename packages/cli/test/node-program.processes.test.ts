import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { command, joineryHere, ROOT, temporaryDirectory } from './joinery.ts'

test('the program in the guide replicates a write over TCP, and exits', async () => {
  const folder = temporaryDirectory()
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(ROOT, join(folder, 'node_modules/joinery'))
  writeFileSync(join(folder, 'nodes.mjs'), codeBlocks('docs/guides/nodes/library.md', 'js').join(''))
  await joineryHere(['node', 'keygen', '--secret', join(folder, 'secret')])
  expect(await command(process.execPath, ['nodes.mjs'], {}, folder)).toMatchObject({ code: 0, stdout: 'Hello\n' })
})
