import { randomBytes } from 'node:crypto'
import { expect, vi } from 'vitest'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
// Commands load this lazily, which would count against the timeout of the first test.
import '../src/node/run-host.ts'
import { run } from '../src/program.ts'

const stops: (() => Promise<number>)[] = []

cleanUpAfterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop()
})

/** Runs a command in this process until it is stopped. */
export function startHere(args: readonly string[], variables: Record<string, string> = {}) {
  let text = ''
  let signal = (_: NodeJS.Signals): void => {}
  const output = {
    write(data: unknown) {
      text += data
    },
    drained: async () => {},
    isTTY: false,
  }
  const onSignal = (handle: typeof signal): void => {
    signal = handle
  }
  const platform = { random: randomBytes, nowMs: Date.now, exit: () => {}, version: '0' }
  const exited = run(args, { ...platform, variables, stdout: output, stderr: output, onSignal })
  const stop = (): Promise<number> => {
    signal('SIGTERM')
    return exited
  }
  stops.push(stop)
  const says = async (pattern: RegExp): Promise<string> => {
    await vi.waitFor(() => expect(text).toMatch(pattern), patienceMs)
    return pattern.exec(text)?.[0] as string
  }
  return { stop, says, url: () => says(/http:\/\/127\.0\.0\.1:\d+/) }
}
