/** Pages with an input method that a test controls. The browsers treat it like that of the operating system. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserContext } from 'playwright-core'
import { openFirefox } from './firefox.ts'

export interface ComposingPage {
  goto(url: string): Promise<unknown>
  /** Evaluates an expression whose value is a string. */
  run(expression: string): Promise<string>
  /** Begins or continues a composition. */
  compose(text: string): Promise<unknown>
  /** Ends it with a text. The empty one cancels it. */
  commit(text: string): Promise<unknown>
  close(): Promise<void>
}

export async function composingInChromium(context: BrowserContext): Promise<ComposingPage> {
  const page = await context.newPage()
  const session = await context.newCDPSession(page)
  const compose = (text: string) =>
    session.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length })
  return {
    goto: (url) => page.goto(url),
    run: (expression) => page.evaluate(expression),
    compose,
    commit: (text) => (text === '' ? compose('') : session.send('Input.insertText', { text })),
    close: () => page.close(),
  }
}

/** Defines `ime`, an `nsITextInputProcessor` that is attached to the window. */
const ATTACH = `
  window.ime ??= Cc['@mozilla.org/text-input-processor;1'].createInstance(Ci.nsITextInputProcessor)
  ime.beginInputTransactionForTests(window)
`

export async function composingInFirefox(): Promise<ComposingPage> {
  const profile = mkdtempSync(join(tmpdir(), 'joinery-firefox-'))
  const firefox = await openFirefox(profile, { hasWindowAccess: true })
  return {
    async goto(url) {
      await firefox.goto(url)
      await firefox.runInWindow('gBrowser.selectedBrowser.focus()')
    },
    run: firefox.run,
    compose: (text) =>
      firefox.runInWindow(`${ATTACH}
        ime.setPendingCompositionString(${JSON.stringify(text)})
        ime.appendClauseToPendingComposition(${text.length}, ime.ATTR_RAW_CLAUSE)
        ime.setCaretInPendingComposition(${text.length})
        ime.flushPendingComposition()`),
    commit: (text) => firefox.runInWindow(`${ATTACH} ime.commitCompositionWith(${JSON.stringify(text)})`),
    async close() {
      await firefox.end()
      rmSync(profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 })
    },
  }
}
