// Release test: needs Firefox and WebKit.
/** Firefox and WebKit report the states of service workers in a different order than Chromium. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startEngine } from '../../../scripts/browser/engines.ts'

let server: ServerProcess

beforeAll(async () => {
  server = await startServer('memory:', undefined, ['--demo'])
})

afterAll(() => server?.stop())

it.each(['firefox', 'webkit'] as const)(
  'a first visit does not offer a new version: %s',
  async (name) => {
    const engine = await startEngine(name)
    try {
      await engine.goto(server.url)
      const text = await engine.evaluate(async () => {
        const { active } = await navigator.serviceWorker.ready
        while (active?.state !== 'activated') await new Promise(requestAnimationFrame)
        // The page is notified and updated in later turns of the event loop.
        for (let i = 0; i < 10; i += 1) await new Promise(requestAnimationFrame)
        // biome-ignore lint/performance/useDomNodeTextContent: only the visible text counts
        return document.body.innerText
      })
      expect(text).toContain('New list')
      expect(text).not.toContain('new version')
    } finally {
      await engine.remove()
    }
  },
  120_000,
)
