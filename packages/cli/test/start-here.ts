/** Runs commands in the process of the test. Starting another one would cost up to a second of CPU time. */
import { randomBytes } from 'node:crypto'
import { expect } from 'vitest'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { run } from '../src/program.ts'

type Variables = Readonly<Record<string, string>>

const stops = new Set<() => Promise<number>>()

cleanUpAfterEach(async () => {
  for (const stop of [...stops].reverse()) await stop()
})

function recordedOutput(isTTY: boolean) {
  const chunks: Buffer[] = []
  return {
    isTTY,
    write: (data: string | Uint8Array) => void chunks.push(Buffer.from(data)),
    drained: async () => {},
    text: () => Buffer.concat(chunks).toString(),
  }
}

/** Starts a command. If it handles signals, it is stopped after the test at the latest. */
export function startHere(args: readonly string[], variables: Variables = {}, isTTY = false) {
  const [stdout, stderr] = [recordedOutput(false), recordedOutput(isTTY)]
  const handlers: ((signal: NodeJS.Signals) => void)[] = []
  const stop = (): Promise<number> => {
    if (stops.delete(stop)) for (const handle of handlers) handle('SIGTERM')
    return exited
  }
  const onSignal = (handle: (signal: NodeJS.Signals) => void): void => {
    handlers.push(handle)
    stops.add(stop)
  }
  let hasEnded = false
  const platform = { random: randomBytes, nowMs: Date.now, exit: () => {}, version: '0.0.0-test' }
  const exited = run(args, { ...platform, variables, stdout, stderr, onSignal }).finally(() => {
    hasEnded = true
    stops.delete(stop)
  })
  const says = async (pattern: RegExp): Promise<string> => {
    const text = () => stdout.text() + stderr.text()
    await until(() => hasEnded || pattern.test(text()), `output that matches ${pattern}`)
    expect(text()).toMatch(pattern)
    return pattern.exec(text())?.[0] as string
  }
  return { exited, stop, says, stdout: stdout.text, stderr: stderr.text, url: () => says(/http:\/\/127\.0\.0\.1:\d+/) }
}

/** Starts `joinery serve` or another server on a free port. Resolves when it prints its address. */
export async function serveHere(
  args: readonly string[],
  variables: Variables = {},
  commands: readonly string[] = ['serve'],
) {
  const address = args.includes('--addr') || 'ADDR' in variables ? [] : ['--addr', '127.0.0.1:0']
  const { says, stop, stdout, stderr } = startHere([...commands, ...address, ...args], variables)
  const url = await says(/(?<=listening on |answers at )https?:\/\/\S+/)
  return { url, port: Number(new URL(url).port), stop, stdout, stderr }
}

export type ServingHere = Awaited<ReturnType<typeof serveHere>>
