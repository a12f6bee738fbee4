// Release test: needs Firefox and WebKit.
import { expect, it, onTestFinished } from 'vitest'
import { startEngine } from '../../../../scripts/browser/engines.ts'
import { servePage } from '../../../../scripts/browser/page-server.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { App } from './lazy-page.ts'

it.each(['firefox', 'webkit'] as const)(
  '%s keeps the edit of a visit without the backend',
  async (name) => {
    let hasBackend = true
    const isRemoved = (path: string) => !hasBackend && path.includes('start-backend')
    const pages = await servePage(new URL('lazy-page.ts', import.meta.url), { splitting: true, isRemoved })
    onTestFinished(() => pages.close())
    const { url } = await startPeople({ allowOrigins: [new URL(pages.url).origin] })
    const engine = await startEngine(name)
    onTestFinished(() => engine.remove())
    const visit = async (item: string) => {
      await engine.goto(pages.url)
      return engine.evaluate(
        async (its) => {
          const app = new (globalThis as unknown as { App: typeof App }).App({ url: its.url, database: 'app' })
          await app.doc.ready
          app.add(its.item)
          if (its.hasBackend) await app.doc.saved()
          const state = app.state()
          await app.client.close()
          return state
        },
        { url, item, hasBackend },
      )
    }
    await visit('first')
    hasBackend = false
    expect(await visit('second')).toMatchObject({ items: ['first', 'second'], writtenAhead: 1 })
    hasBackend = true
    expect(await visit('third')).toMatchObject({ items: ['first', 'second', 'third'], pending: 0 })
  },
  120_000,
)
