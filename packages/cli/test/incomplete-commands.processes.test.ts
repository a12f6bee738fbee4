/** Commands that have done less than their status 0 would suggest. */
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { fill, withStore } from './data-helpers.ts'
import { joineryHere, spawnJoinery, temporaryDirectory } from './joinery.ts'

test.each([
  ['backup', 1],
  ['export', 0],
])('%s into a pipe that is closed ends with status %i', async (command, status) => {
  const store = `sqlite:${join(temporaryDirectory(), 'a')}`
  await fill(store, 2)
  const { child } = spawnJoinery([command, '--store', store, '-'])
  child.stdout?.destroy()
  expect((await once(child, 'exit'))[0]).toBe(status)
})

test('an import names the rules that its target lacks', async () => {
  const directory = temporaryDirectory()
  const [source, target] = [`sqlite:${join(directory, 'a')}`, `sqlite:${join(directory, 'b')}`]
  const backup = join(directory, 'backup')
  const setRules = (url: string) => withStore(url, (store) => store.setValue('rules/acme', '[]'))
  const importing = async () => (await joineryHere(['import', backup, '--store', target, '--existing', 'skip'])).stderr
  await fill(source, 2)
  await setRules(source)
  await joineryHere(['backup', '--store', source, backup])
  expect(await importing()).toContain('The rules of tenant "acme" were not imported')
  await setRules(target)
  expect(await importing()).not.toContain('rules')
})
