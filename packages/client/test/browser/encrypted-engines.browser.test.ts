// Release test: needs Firefox and WebKit.
import { expect, it, onTestFinished } from 'vitest'
import { startEngine } from '../../../../scripts/browser/engines.ts'
import { servePage } from '../../../../scripts/browser/page-server.ts'
import { expectBody, startDevice, startPeople } from '../encrypted/support.ts'
import type { visit } from './encrypted-page.ts'

it.each(['firefox', 'webkit'] as const)(
  '%s keeps its keys and shares with Node.js',
  async (name) => {
    const pages = await servePage(new URL('encrypted-page.ts', import.meta.url), { splitting: true })
    onTestFinished(() => pages.close())
    const at = await startPeople({ allowOrigins: [new URL(pages.url).origin] })
    const ben = await startDevice(at, 'ben', { acceptFrom: () => true })
    const engine = await startEngine(name)
    onTestFinished(() => engine.remove())
    const append = async (word: string) => {
      await engine.goto(pages.url)
      return engine.evaluate((its) => (globalThis as unknown as { visit: typeof visit }).visit(its), {
        url: at.url,
        word,
      })
    }
    expect(await append('a')).toBe('a')
    expect(await append('b')).toBe('ab')
    await engine.restart()
    expect(await append('c')).toBe('abc')
    await expectBody(await ben.open(), 'abc')
  },
  120_000,
)
