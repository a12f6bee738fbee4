/** WebKit, the engine of Safari, as GTK has it: by WebDriver. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { installed, requirements } from '../../packages/test-servers/src/installed.ts'
import { patienceMs } from '../vitest/patience.ts'
import { type Opened, type Program, startProgram } from './programs.ts'

export async function openWebKit(profile: string): Promise<Opened> {
  const driverProgram = installed('WebKitWebDriver')
  const display = startProgram(installed('Xvfb'), [
    ...['-displayfd', '3', '-screen', '0', '1200x900x24', '-nolisten', 'tcp'],
  ])
  const port = await freePort()
  let driver: Program | undefined
  const end = async () => {
    await driver?.end()
    await display.end()
  }
  try {
    const number = await until(() => /^(\d+)\s/m.exec(display.said())?.[1], display.said)
    driver = startProgram(driverProgram, [`--port=${port}`, '--host=127.0.0.1'], {
      DISPLAY: `:${number}`,
      GDK_BACKEND: 'x11',
      NO_AT_BRIDGE: '1',
      WEBKIT_DISABLE_DMABUF_RENDERER: '1',
    })
    const base = `http://127.0.0.1:${port}`
    const isUp = () =>
      fetch(`${base}/status`).then(
        ({ ok }) => ok || undefined,
        () => undefined,
      )
    await until(isUp, driver.said)
    const binary = fileURLToPath(new URL('webkit-page.py', import.meta.url))
    const browser = { 'webkitgtk:browserOptions': { binary, args: [profile] } }
    const session = await call(base, 'POST', '/session', { capabilities: { alwaysMatch: browser } }).catch((cause) => {
      throw new Error(`the browser did not start, which needs ${requirements.WebKitWebDriver?.source.packages}`, {
        cause,
      })
    })
    const at = `${base}/session/${(session as { sessionId: string }).sessionId}`
    await call(at, 'POST', '/timeouts', { script: 120_000, pageLoad: 60_000 })
    const { said } = driver
    const isAt = async (origin: string) => {
      const script = "return document.readyState === 'complete' && location.origin === arguments[0]"
      return (await call(at, 'POST', '/execute/sync', { script, args: [origin] })) === true || undefined
    }
    return {
      async goto(url) {
        await call(at, 'POST', '/url', { url })
        // The driver may have seen the end of another page, which was still loading when this one was asked for.
        await until(() => isAt(new URL(url).origin), said)
      },
      async run(expression) {
        const script = `const done = arguments[0]; (${expression}).then(done)`
        return String(await call(at, 'POST', '/execute/async', { script, args: [] }))
      },
      async end() {
        await call(at, 'DELETE', '').catch(() => {})
        await end()
      },
    }
  } catch (error) {
    await end()
    throw error
  }
}

async function call(base: string, method: string, path: string, body?: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(base + path, { method, headers, ...(body && { body: JSON.stringify(body) }) })
  const { value } = (await response.json()) as { value: { error?: string; message?: string } }
  if (response.ok) return value
  throw new Error(`WebKit: ${value.error}: ${value.message}`)
}

async function until<T>(look: () => T | undefined | Promise<T | undefined>, said: () => string): Promise<T> {
  for (const end = Date.now() + patienceMs; Date.now() < end; await delay(50)) {
    const found = await look()
    if (found !== undefined) return found
  }
  throw new Error(`WebKit does not answer: ${said()}`)
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  server.close()
  await once(server, 'close')
  return port
}
