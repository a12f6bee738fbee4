/**
 * What one typed character takes on the wire, to the server and on to others, and that documents stay equal with it.
 */
import { defineSchema, lww, pnCounter, type SchemaDoc, text } from '@joinery/core'
import type { WebSocketLike } from '@joinery/transport/websocket'
import { expect, it } from 'vitest'
import { connectClient, openSocket, startServer, until } from './harness.ts'

const schema = defineSchema({ title: lww<string>(), body: text(), votes: pnCounter(), notes: text() })
type Plan = SchemaDoc<typeof schema.fields>

/** Follows a document, counts the bytes of all frames, and can cut the connection. */
function counting(wsUrl: string, node: string) {
  const sent: number[] = []
  const got: number[] = []
  let socket: WebSocketLike | undefined
  const open = (url: string): WebSocketLike => {
    const opened = openSocket(url)
    socket = opened
    const send = opened.send.bind(opened)
    opened.send = (data) => {
      sent.push((data as Uint8Array).length)
      send(data)
    }
    opened.addEventListener('message', ({ data }) => got.push((data as ArrayBuffer).byteLength))
    return opened
  }
  const client = connectClient(wsUrl, node, { open })
  return { followed: client.follow('plan', schema), faults: client.faults, sent, got, cut: () => socket?.close() }
}

/** The first one creates the document before the others come. */
async function together(wsUrl: string, nodes: readonly string[]) {
  const all: ReturnType<typeof counting>[] = []
  const docs: Plan[] = []
  for (const node of nodes) {
    const client = counting(wsUrl, node)
    all.push(client)
    docs.push(await client.followed.opened())
    docs[0]?.change(({ title }) => title.set(node))
    await all[0]?.followed.saved()
  }
  await until(() => isEqual(docs), 'equal')
  return { all, docs }
}

const isEqual = (docs: readonly Plan[]) => new Set(docs.map((doc) => doc.versionHash())).size === 1

it('a typed character takes 15 bytes to the server, and on to each other client', async () => {
  const { wsUrl } = await startServer()
  const { all, docs } = await together(wsUrl, ['anna', 'ben'])
  const [anna, ben] = all as [ReturnType<typeof counting>, ReturnType<typeof counting>]
  const type = async (character: string): Promise<void> => {
    docs[0]?.change(({ body }) => body.insert(body.length, character))
    await anna.followed.saved()
    await until(() => isEqual(docs), 'equal')
  }
  for (let i = 0; i < 200; i += 1) await type('a')
  for (const frames of [anna.sent, ben.got]) frames.length = 0
  await type('b')
  expect(Math.max(...anna.sent)).toBeLessThanOrEqual(15)
  expect(Math.max(...ben.got)).toBeLessThanOrEqual(15)
})

it('clients that write at once, come and go end equal, and no frame is refused', async () => {
  const { wsUrl } = await startServer()
  const { all, docs } = await together(wsUrl, ['anna', 'ben', 'cleo'])
  for (let round = 0; round < 300; round += 1) {
    const at = (round * 7) % 3
    docs[at]?.change(({ body, notes, votes, title }) => {
      if (round % 5 === 0) notes.insert(0, `note ${round} `)
      else if (round % 11 === 0) votes.increment()
      else if (round % 13 === 0) title.set(`title ${round}`)
      else body.insert(Math.min(body.length, round % 40), 'x')
    })
    if (round % 3 === 0) await all[at]?.followed.saved()
    if (round % 60 === 59) all[((round / 60) % 3) | 0]?.cut()
  }
  await Promise.all(all.map(({ followed }) => followed.saved()))
  await until(() => isEqual(docs), 'equal')
  expect(docs[0]?.snapshot()).toEqual(docs[1]?.snapshot())
  expect(all.flatMap(({ faults }) => faults)).toEqual([])
})
