/** A short report: progress, the most expensive files, and what was skipped or failed. */
import { writeFileSync } from 'node:fs'
import type { Reporter, TestModule } from 'vitest/node'

const FILES_PER_PROGRESS_LINE = 100
const EXPENSIVE_FILES_SHOWN = 5
const CPU_FILE = '.joinery-test-cpu.tsv'

export class Summary implements Reporter {
  #files = 0
  #finished = 0

  onTestRunStart(files: readonly unknown[]): void {
    this.#files = files.length
    this.#finished = 0
  }

  onTestModuleEnd(): void {
    this.#finished += 1
    if (this.#finished % FILES_PER_PROGRESS_LINE === 0) console.log(`${this.#finished} of ${this.#files} files`)
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules.length > 1) printCpuTimes(modules)
    print('Skipped (--reporter=verbose names the tests):', modules.flatMap(skippedOf))
    // Failures come last, since often only the end of a long log is kept.
    print('Failed:', modules.flatMap(failuresOf))
  }
}

function print(title: string, rows: readonly string[]): void {
  if (rows.length > 0) console.log([title, ...rows.map((row) => `  ${row}`), ''].join('\n'))
}

function printCpuTimes(modules: readonly TestModule[]): void {
  const secondsOf = (module: TestModule) => module.meta().cpuSeconds ?? 0
  const total = modules.reduce((sum, module) => sum + secondsOf(module), 0)
  const rows = modules
    .toSorted((a, b) => secondsOf(b) - secondsOf(a))
    .map((module) => `${secondsOf(module).toFixed(1)}\t${module.relativeModuleId}`)
  writeFileSync(CPU_FILE, `${rows.join('\n')}\n`)
  print(`CPU time: ${Math.round(total)} s (${CPU_FILE} lists all files):`, rows.slice(0, EXPENSIVE_FILES_SHOWN))
}

function skippedOf(module: TestModule): string[] {
  const { length } = [...module.children.allTests('skipped')]
  return length === 0 ? [] : [`${length}\t${module.relativeModuleId}`]
}

function failuresOf(module: TestModule): string[] {
  const tests = [...module.children.allTests('failed')].map(
    (test) => `${test.fullName}: ${firstLine(test.result().errors?.[0])}`,
  )
  return [...tests, ...module.errors().map(firstLine)].map((failure) => `${module.relativeModuleId} > ${failure}`)
}

function firstLine(error: { message: string } | undefined): string {
  return (error?.message ?? '').split('\n', 1)[0]!.slice(0, 200)
}
