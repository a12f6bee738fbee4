// Release test: needs Chromium, Firefox and WebKit.
import { expect, it, onTestFinished } from 'vitest'
import { startBrowser } from '../../../../scripts/browser/chromium.ts'
import { startEngine } from '../../../../scripts/browser/engines.ts'
import { servePage } from '../../../../scripts/browser/page-server.ts'
import type { faults } from './encrypted-platforms-page.ts'

const findFaults = () => (globalThis as unknown as { faults: typeof faults }).faults()

it.each(['chromium', 'firefox', 'webkit'] as const)(
  '%s accepts only authentic data, and decodes only canonical base64url',
  async (name) => {
    const pages = await servePage(new URL('encrypted-platforms-page.ts', import.meta.url))
    onTestFinished(() => pages.close())
    const browser = await (name === 'chromium' ? startBrowser() : startEngine(name))
    onTestFinished(() => browser.remove())
    const page = 'context' in browser ? await browser.context.newPage() : browser
    await page.goto(pages.url)
    const evaluator: { evaluate(run: typeof faults): Promise<string[]> } = page
    expect(await evaluator.evaluate(findFaults)).toEqual([])
  },
  120_000,
)
