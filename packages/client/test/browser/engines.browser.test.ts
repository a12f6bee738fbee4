// Release test: needs Firefox and WebKit.
/** The SDK in Firefox and WebKit: what a page keeps, and has again. Chromium runs the other tests of this folder. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type Engine, startEngine } from '../../../../scripts/browser/engines.ts'
import { type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { patienceMs } from '../../../../scripts/vitest/patience.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import type { PageState, SdkPage } from './sdk-page.ts'

interface PageGlobal {
  readonly sdk: SdkPage
  /** A tab that this one has opened. */
  readonly other: Window & PageGlobal
}

const labels = Array.from({ length: 50 }, (_, i) => `last ${String(i).padStart(2, '0')}`)

describe.each(['firefox', 'webkit'] as const)('%s', (name) => {
  let engine: Engine
  let pages: PageServer
  let server: ServerProcess

  beforeAll(async () => {
    pages = await servePage(new URL('sdk-page.ts', import.meta.url))
    server = await startServer('memory:', undefined, ['--allow-origin', pages.url.replace(/\/$/, '')])
    engine = await startEngine(name)
  })

  afterAll(async () => {
    await engine?.remove()
    await server?.stop()
    await pages?.close()
  })

  const start = async (id: string, url = server.url, device = id): Promise<PageState> => {
    await engine.goto(pages.url)
    return engine.evaluate(
      async (options) => {
        const { sdk } = globalThis as unknown as PageGlobal
        const code = await sdk.start(options)
        if (code !== undefined) throw new Error(code)
        return sdk.state()
      },
      { url, nodeId: device, database: device, id },
    )
  }

  it('edits of the last moment are there after the page was left', async () => {
    await start('left')
    await engine
      .evaluate(
        (all) =>
          new Promise<void>((resolve) => {
            const { sdk } = globalThis as unknown as PageGlobal
            const step = (i: number): void => {
              sdk.edit(all.slice(i, i + 1))
              if (i + 1 < all.length) return void setTimeout(step, 1, i + 1)
              location.href = 'about:blank'
              resolve()
            }
            setTimeout(step, 0, 0)
          }),
        labels,
      )
      .catch(() => {
        // The page was gone before it could answer.
      })
    // A page that is still on its way out takes the browser away from the next one.
    await vi.waitFor(async () => expect(await engine.evaluate(() => location.href)).toBe('about:blank'), patienceMs)
    // Nobody answers there, so what is shown is what was kept.
    const { items } = await start('left', closedUrl)
    expect(items.toSorted()).toEqual(labels)
  })

  it('two tabs share offline edits, and one keeps the last edit of the other', async () => {
    await start('tabs', closedUrl)
    await engine.evaluate(() => void Object.assign(globalThis, { other: window.open(location.href) }))
    await expect.poll(() => engine.evaluate(() => 'sdk' in (globalThis as unknown as PageGlobal).other)).toBe(true)
    await engine.evaluate(async (url) => {
      const { sdk, other } = globalThis as unknown as PageGlobal
      await other.sdk.start({ url, nodeId: 'tabs', database: 'tabs', id: 'tabs' })
      sdk.edit(['a'])
      other.sdk.edit(['b'])
    }, closedUrl)
    const shown = (isOther: boolean) =>
      engine.evaluate(async (inOther) => {
        const page = globalThis as unknown as PageGlobal
        return (await (inOther ? page.other : page).sdk.state()).items.toSorted().join()
      }, isOther)
    for (const isOther of [false, true]) await expect.poll(() => shown(isOther)).toBe('a,b')
    await engine.evaluate(() => {
      const { other } = globalThis as unknown as PageGlobal
      other.sdk.edit(['c'])
      other.close()
    })
    await expect.poll(() => shown(false)).toBe('a,b,c')
    expect((await start('tabs')).items.toSorted()).toEqual(['a', 'b', 'c'])
    expect(await engine.evaluate(() => (globalThis as unknown as PageGlobal).sdk.saved())).toBeFalsy()
  })

  it('a large document travels both ways, compressed in Firefox', async () => {
    const many = Array.from({ length: 500 }, (_, i) => `item ${i}`)
    await start('large')
    await engine.evaluate(async (all) => {
      const { sdk } = globalThis as unknown as PageGlobal
      sdk.edit(all)
      await sdk.saved()
    }, many)
    await start('large', server.url, 'second')
    const state = () => engine.evaluate(() => (globalThis as unknown as PageGlobal).sdk.state())
    await expect.poll(async () => (await state()).items.toSorted()).toEqual(many.toSorted())
    const extensions = await engine.evaluate(
      async (url) => {
        const socket = new WebSocket(url)
        await new Promise((resolve) => socket.addEventListener('open', resolve))
        return socket.extensions
      },
      `${server.url.replace('http', 'ws')}/v1/sync`,
    )
    expect(extensions.includes('permessage-deflate')).toBe(name === 'firefox')
  })

  it('a document with a folded history is read back, with the edits made after it', async () => {
    await start('folded')
    await engine.evaluate(async () => {
      const { sdk } = globalThis as unknown as PageGlobal
      for (let i = 0; i < 2_100; i += 1) sdk.edit(['again'])
      await sdk.saved()
      // Enough that the log is folded, and some behind that.
      sdk.edit(['after'])
      await sdk.saved()
      await sdk.durable()
    })
    const before = await start('folded')
    expect(before).toMatchObject({ visits: 2_101, pending: 0 })
    await engine.evaluate(async () => {
      const { sdk } = globalThis as unknown as PageGlobal
      sdk.edit(['unsent'])
      await sdk.durable()
    })
    await engine.restart()
    expect(await start('folded', closedUrl)).toMatchObject({ visits: 2_102 })
  })
})
