/**
 * Firefox and WebKit for tests: the system's, each with a profile of its own that is gone with the test. What they can
 * do here is little: one page, which goes to addresses and runs functions.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openFirefox } from './firefox.ts'
import type { Opened } from './programs.ts'
import { openWebKit } from './webkit.ts'

/** A page as these tests need it. `evaluate` is that of Playwright, with values that JSON has. */
export interface EnginePage {
  goto(url: string): Promise<void>
  evaluate<T, A>(run: (argument: A) => T | Promise<T>, argument: A): Promise<T>
  evaluate<T>(run: () => T | Promise<T>): Promise<T>
}

export interface Engine extends EnginePage {
  /** Ends the browser and begins it again on the same profile. */
  restart(): Promise<void>
  /** Ends it and removes its profile. */
  remove(): Promise<void>
}

export type EngineName = 'firefox' | 'webkit'

/** Starts a browser. Throws when something that it needs is not installed, and says how it is. */
export async function startEngine(name: EngineName, firefoxPreferences: object = {}): Promise<Engine> {
  const profile = mkdtempSync(join(tmpdir(), `joinery-${name}-`))
  const removeProfile = () => rmSync(profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 })
  const open = () =>
    name === 'firefox' ? openFirefox(profile, { preferences: firefoxPreferences }) : openWebKit(profile)
  let opened: Opened
  try {
    opened = await open()
  } catch (error) {
    removeProfile()
    throw error
  }
  return {
    goto: (url) => opened.goto(url),
    async evaluate(run: (argument: never) => unknown, argument?: unknown) {
      const call = `(${run})(${argument === undefined ? '' : JSON.stringify(argument)})`
      const answer = JSON.parse(
        await opened.run(
          `(async () => { try { return JSON.stringify({ value: await ${call} }) } catch (error) { return JSON.stringify({ error: String(error) + ' ' + error?.stack }) } })()`,
        ),
      )
      if (answer.error !== undefined) throw new Error(answer.error)
      return answer.value
    },
    async restart() {
      await opened.end()
      opened = await open()
    },
    async remove() {
      await opened.end()
      removeProfile()
    },
  }
}
