/** A client that speaks the signalling channel itself. */
import { decodeUtf8, encodeUtf8 } from '@joinery/core'
import { encodeFrame, type Frame, type Hello } from '@joinery/sync'
import { type SignallingMessage, signallingChannel } from '@joinery/sync/internal'
import { expect, onTestFinished } from 'vitest'
import { identityOf, type PeopleServer } from '../live/people.ts'
import { hello, openRaw, subscribe } from '../live/raw-client.ts'

export async function join(at: PeopleServer, who: string, { id = 'doc', node = who, secret = 'secret' } = {}) {
  const raw = await openRaw(at.wsUrl)
  onTestFinished(() => raw.socket.terminate())
  raw.send({ ...(hello(node, identityOf(who).tenant) as Hello), credential: who }, subscribe(id))
  const { handle } = await raw.next('subscribed')
  function send(request: unknown): void {
    const payload = encodeUtf8(JSON.stringify(request))
    raw.socket.send(encodeFrame({ kind: 'request-extension', handle, channel: signallingChannel, payload }))
  }
  const heard = <K extends SignallingMessage['kind']>(kind: K): Extract<SignallingMessage, { kind: K }>[] =>
    (raw.heard as Frame[])
      .flatMap((frame) => (frame.kind === 'extension' ? [JSON.parse(decodeUtf8(frame.payload))] : []))
      .filter((message) => message.kind === kind)
  /** Resolves when the server has handled all that was sent. */
  async function settled(): Promise<void> {
    raw.send({ kind: 'ping', nonce: 0 })
    await raw.next('pong')
  }
  const hears = (kind: SignallingMessage['kind'], last: object) =>
    expect.poll(() => heard(kind).at(-1)).toMatchObject(last)
  send({ kind: 'join', secret })
  await settled()
  return { raw, send, heard, hears, settled, page: heard('joined')[0]?.page }
}

/** Ann on `here` and Ben on `there` learn of each other, exchange signals, and Ben's role changes and ends. */
export async function expectIntroduction(here: PeopleServer, there: PeopleServer): Promise<void> {
  await here.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  await here.call('backend', 'PUT', 'docs/doc/access/user:ann', { role: 'owner' })
  await here.call('backend', 'PUT', 'docs/doc/access/user:ben', { role: 'reader' })
  const [ann, ben] = [await join(here, 'ann'), await join(there, 'ben')]
  await ann.hears('page', { page: ben.page, node: 'ben', subject: 'user:ben', access: { role: 'reader' } })
  await ben.hears('page', { page: ann.page, access: { role: 'owner' } })
  ben.send({ kind: 'signal', to: ann.page, from: 'another', data: 'offer' })
  await ann.hears('signal', { from: ben.page, data: 'offer' })
  await here.call('backend', 'PUT', 'docs/doc/access/user:ben', { role: 'writer' })
  await ann.hears('page', { page: ben.page, access: { role: 'writer' } })
  await here.call('backend', 'DELETE', 'docs/doc/access/user:ben')
  await ann.hears('left', { page: ben.page, reason: 'revoked' })
}
