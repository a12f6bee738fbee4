/** Runs the example session of docs/protocol/sync.md against a server. `JOINERY_UPDATE_DOCS=1` updates it. */
import { expect, test } from 'vitest'
import { section } from '../../../packages/core/test/source-tables.ts'
import { startServer } from '../../../packages/server/test/live/harness.ts'
import { deviceOf, hex } from './story.ts'

/** Members whose values differ in each session. */
const CHOSEN: ReadonlySet<string> = new Set(['storeId', 'session', 'serverMicros'])

function shown(name: string, value: unknown): string {
  if (CHOSEN.has(name)) return `${name} …`
  if (name === 'magic') return 'magic "JNRY"'
  return `${name} ${value instanceof Uint8Array ? hex(value) : JSON.stringify(value)}`
}

test('the documented session matches a real one', async () => {
  const server = await startServer()
  const storeId = server.store.identity.storeId
  const lines: string[] = []
  const say = (text: string): void => void lines.push(...(lines.length > 0 ? [''] : []), `# ${text}`)
  const phone = deviceOf(server, 'phone')
  const laptop = deviceOf(server, 'laptop')
  phone.onFrame = (way, kind, { kind: _, ...members }) => {
    const all = Object.entries(members).map(([name, value]) => shown(name, value))
    lines.push(`${way} ${kind}: ${all.join(', ')}`.replaceAll(hex(Buffer.from(storeId)), '…'))
  }

  say('The phone opens a session and subscribes to the text "list". It has no data yet: from is 00.')
  phone.connect()
  await phone.synced()
  say(
    'The text does not exist: incarnation is empty. The first change creates it. docs/protocol/format.md explains its bytes.',
  )
  phone.insert(0, 'Milk')
  await phone.saved()
  say('The change is durable. The laptop appends ", eggs". With this update, the phone is at version 2.')
  laptop.connect()
  await laptop.synced()
  laptop.insert(4, ', eggs')
  await phone.until(() => phone.text === 'Milk, eggs')
  say(
    'The phone loses its connection, and the laptop appends "!". The phone reconnects with the position of its last update or synced:',
  )
  lines.push('# from is 03, the store id, the incarnation "life-1", version 2, and its version vector.')
  phone.cut()
  laptop.insert(10, '!')
  await laptop.saved()
  phone.connect()
  await phone.synced()
  say('known is 4: the server has the changes of the phone up to dot 4. The phone sends its next change as batch 1.')
  phone.delete(0, 6)
  await phone.saved()

  await laptop.until(() => laptop.text === 'eggs!')
  expect(phone.text).toBe('eggs!')
  const block = ['```text', ...lines, '```']
  const { found, expected } = section('protocol/sync.md', 'examples/protocol/test/transcript.sockets.test.ts', block)
  expect(found).toBe(expected)
})
