/** Asks V8 whether code is compiled, since time would tell nothing on a busy machine. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'

it('code stays compiled when the last document is dropped', () => {
  // A new process with one thread: neither other tests nor the load of the machine affect what V8 compiles.
  const flags = ['--predictable', '--expose-gc', '--allow-natives-syntax']
  const program = join(import.meta.dirname, 'keep-compiled-program.mjs')
  const output = execFileSync(process.execPath, [...flags, program], { encoding: 'utf8' })
  expect(JSON.parse(output)).toEqual({ before: true, after: true })
})
