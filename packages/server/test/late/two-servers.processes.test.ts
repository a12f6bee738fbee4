// Release test: starts PostgreSQL for one scenario.
/** An edit and an undo that two servers store at the same time. */
import { defineSchema, encodeBundle, list, pnCounter } from '@joinery/core'
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { type Server, startServer } from '../peers/servers.ts'
import { Device } from './hub.ts'

const schema = defineSchema({ votes: list(pnCounter()) })

async function connect({ service }: Server, node: string, id: string) {
  const [device, principal] = [new Device(node, schema), { tenant: 't', node }]
  const { document } = await service.live.open(principal, {
    id,
    type: 'doc',
    actor: device.doc.actor.id,
    from: { by: 'nothing' },
  })
  const send = () =>
    document.submit({
      principal,
      source: device,
      type: 'doc',
      payload: encodeBundle(device.unsent.splice(0)),
      mayRecover: false,
    })
  return { device, send }
}

test('the server that commits second forwards the edit', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  // With different secrets, neither passes changes to the other.
  const [here, there] = [
    await startServer(postgres.url),
    await startServer(postgres.url, { secret: new Uint8Array(32) }),
  ]
  for (let round = 0; round < 10; round += 1) {
    const id = `d${round}`
    const ann = await connect(here, 'ann', id)
    ann.device.edit(({ votes }) => votes.create(0).increment())
    await ann.send()
    const ben = await connect(there, 'ben', id)
    ben.device.doc.apply(ann.device.doc.snapshot())
    ben.device.edit(({ votes }) => votes.get(0)?.increment(10))
    ann.device.edit(({ votes }) => votes.delete(0))
    ann.device.step('undo')
    await Promise.all((round % 2 === 0 ? [ann, ben] : [ben, ann]).map(({ send }) => send()))
    for (const { change } of await here.store.log({ tenant: 't', id }, { after: 0, limit: 10 }))
      ann.device.doc.apply(change)
    expect(ann.device.doc.toJSON()).toEqual({ votes: [11] })
  }
})
