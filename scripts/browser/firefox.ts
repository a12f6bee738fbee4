/** Firefox by WebDriver BiDi, which it speaks itself. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import WebSocket from 'ws'
import { installed } from '../../packages/test-servers/src/installed.ts'
import { patienceMs } from '../vitest/patience.ts'
import { type Opened, startProgram } from './programs.ts'

export interface Firefox extends Opened {
  /** Like `run`, in the browser's own window, where input methods attach. Needs `hasWindowAccess`. */
  runInWindow(expression: string): Promise<string>
}

export async function openFirefox(
  profile: string,
  { hasWindowAccess = false, preferences = {} } = {},
): Promise<Firefox> {
  const program = installed('firefox')
  const settings = { 'app.update.enabled': false, 'datareporting.policy.dataSubmissionEnabled': false }
  const lines = Object.entries({ ...settings, ...preferences }).map(
    ([name, value]) => `user_pref("${name}", ${value});`,
  )
  writeFileSync(join(profile, 'user.js'), lines.join('\n'))
  const firefox = startProgram(program, [
    '--headless',
    '--remote-debugging-port=0',
    ...(hasWindowAccess ? ['--remote-allow-system-access'] : []),
    '--profile',
    profile,
    'about:blank',
  ])
  try {
    const send = await connect(await endpoint(firefox.said))
    await send('session.new', { capabilities: {} })
    const context = await firstContext(send, {})
    return {
      goto: async (url) => void (await send('browsingContext.navigate', { context, url, wait: 'complete' })),
      run: (expression) => evaluate(send, context, expression),
      runInWindow: async (expression) =>
        evaluate(send, await firstContext(send, { 'moz:scope': 'chrome' }), expression),
      async end() {
        const exit = once(firefox.child, 'exit')
        // In order, so that everything is on the disk. The answer may be lost with the connection.
        void send('browser.close', {}).catch(() => {})
        await Promise.race([exit, delay(10_000, undefined, { ref: false })])
        await firefox.end()
      },
    }
  } catch (error) {
    await firefox.end()
    throw error
  }
}

async function firstContext(send: Send, filter: object): Promise<string> {
  const { contexts } = await send('browsingContext.getTree', filter)
  return (contexts as { context: string }[])[0]!.context
}

async function evaluate(send: Send, context: string, expression: string): Promise<string> {
  const given = { expression, target: { context }, awaitPromise: true }
  const answer = (await send('script.evaluate', given)) as { result?: { value: string } }
  if (answer.result === undefined) throw new Error(`Firefox: ${JSON.stringify(answer)}`)
  return answer.result.value
}

async function endpoint(said: () => string): Promise<string> {
  for (const until = Date.now() + patienceMs; Date.now() < until; await delay(50)) {
    const found = /BiDi listening on (ws:\S+)/.exec(said())
    if (found) return `${found[1]}/session`
  }
  throw new Error(`Firefox did not start: ${said()}`)
}

type Send = (method: string, params: object) => Promise<Record<string, unknown>>

async function connect(url: string): Promise<Send> {
  const socket = new WebSocket(url)
  await once(socket, 'open')
  const waiting = new Map<number, (answer: Record<string, unknown>) => void>()
  let last = 0
  socket.on('message', (data) => {
    const answer = JSON.parse(String(data))
    waiting.get(answer.id)?.(answer)
    waiting.delete(answer.id)
  })
  return (method, params) =>
    new Promise((resolve, reject) => {
      last += 1
      waiting.set(last, ({ result, error, message }) => {
        if (error === undefined) resolve(result as Record<string, unknown>)
        else reject(new Error(`${method}: ${error}: ${message}`))
      })
      socket.send(JSON.stringify({ id: last, method, params }))
    })
}
