import { existsSync } from 'node:fs'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { directoryForTest } from '../vitest/cleanup.ts'

let directory = ''

test('a directory outlasts the hooks that stop its users', () => {
  onTestFinished(() => expect(existsSync(directory)).toBe(true))
  directory = directoryForTest()
})

afterAll(() => expect(existsSync(directory)).toBe(false))
