import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { runIfChanged } from '../package/build-step.mjs'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'

const directory = temporaryDirectory()

function project() {
  const root = mkdtempSync(join(directory, 'project-'))
  const edit = (path: string) => appendFileSync(join(root, path), 'x')
  mkdirSync(join(root, 'src'))
  edit('src/a')
  const run = vi.fn(async () => edit('out'))
  const build = () => runIfChanged(root, { name: 'step', inputs: ['src'], outputs: ['out'], ignored: /\.md$/, run })
  return { root, edit, run, build }
}

test.each<[string, number, (at: ReturnType<typeof project>) => void]>([
  ['an ignored file', 1, ({ edit }) => edit('src/notes.md')],
  ['an edited input', 2, ({ edit }) => edit('src/a')],
  ['a renamed input', 2, ({ root }) => renameSync(join(root, 'src/a'), join(root, 'src/b'))],
  ['a deleted output', 2, ({ root }) => rmSync(join(root, 'out'))],
])('with %s, three builds run a step %i time(s)', async (_, times, change) => {
  const at = project()
  await at.build()
  change(at)
  await at.build()
  await at.build()
  expect(at.run).toHaveBeenCalledTimes(times)
})

test('a step runs again if it failed, or if an input was edited while it ran', async () => {
  const { edit, run, build } = project()
  run.mockRejectedValueOnce(new Error('failed')).mockImplementationOnce(async () => edit('src/a'))
  await expect(build()).rejects.toThrow('failed')
  await build()
  await build()
  expect(run).toHaveBeenCalledTimes(3)
})
