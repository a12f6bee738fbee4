import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const built = fileURLToPath(new URL('../dist/young-generation.js', import.meta.url))
const MB = 1024 * 1024

/** Returns the size of the young generation after a script and the creation of many long-lived objects. */
function grownBytes(before: string): number {
  const script = `
    import { getHeapSnapshot } from 'node:v8'
    import { boundYoungGeneration, youngBytes } from ${JSON.stringify(built)}
    const kept = []
    function grow(bytes) {
      for (let i = 0; i < 1_000 && youngBytes() < bytes; i += 1) kept.push(Array.from({ length: 1_000 }, () => ({})))
    }
    // Timed: timers fire in order, so the size has been checked before this one ends.
    const checked = () => new Promise((resolve) => setTimeout(resolve, 300))
    ${before}
    grow(Infinity)
    process.stdout.write(String(youngBytes()))`
  return Number(execFileSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' }))
}

test('the young generation does not exceed the limit, which it would without it', () => {
  expect(grownBytes('')).toBeGreaterThan(16 * MB)
  expect(grownBytes('boundYoungGeneration(1); await checked()')).toBeLessThan(16 * MB)
})

test('a young generation that has shrunk grows again', () => {
  // A heap snapshot shrinks it at once, as an idle process does after some seconds.
  const shrunk = `
    boundYoungGeneration(${8 * MB})
    await checked()
    grow(${8 * MB})
    await checked()
    kept.length = 0
    getHeapSnapshot().resume()
    await checked()`
  expect(grownBytes(shrunk)).toBeGreaterThanOrEqual(8 * MB)
})
