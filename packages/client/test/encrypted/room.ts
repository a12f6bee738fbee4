/** Browsers that share an encrypted document, and whose changes a test passes between them by hand. */
import type { Dot } from '@joinery/core'
import { expect } from 'vitest'
import type { EncryptionOptions } from '../../src/encrypted.ts'
import { addSource } from '../../src/provisional/sources.ts'
import type { ProvisionalDocument, Verdict } from '../../src/provisional/types.ts'
import { bridgeOf, manual, problemsOf, versionOf } from './carriers.ts'
import { expectBody, type Note, write } from './support.ts'
import { type Browser, startWorld, type World } from './world.ts'

export const bodyOf = (doc: Note): string => doc.root.body.toString()

export function type(doc: Note, more: string): void {
  doc.change(({ body }) => body.insert(body.length, more))
}

export class Peer {
  browser!: Browser
  port!: ProvisionalDocument
  readonly withdrawn: Dot[] = []

  async join(world: World, user: string, waitMsMax: number): Promise<this> {
    const source = (port: ProvisionalDocument) => {
      this.port = port
      return { onWithdrawn: (from: readonly Dot[]) => void this.withdrawn.push(...from) }
    }
    this.browser = await world.add(user, {
      onTab: (client) => addSource(client, source, { waitMsMax }),
    })
    return this
  }

  /** The document in the newest tab. */
  get doc(): Note {
    return this.browser.tab.doc
  }

  async showTo(other: Peer): Promise<Verdict[]> {
    await this.doc.durable()
    const verdicts = this.port.ownSince(other.port.version()).map((change) => other.port.offer(change))
    await bridgeOf(other.doc).read()
    return verdicts
  }

  /** Removes all provisional changes. */
  giveUp(port = this.port): void {
    port.withdraw([...port.version().entries()].map(([actor]) => ({ actor, counter: 1 })))
  }
}

/** Lets the owner write ">", and share the document with the others. */
export async function shareWith(owner: Browser, ...others: Browser[]): Promise<void> {
  await write(owner.tab.doc, '>')
  for (const other of others) {
    await owner.tab.sharing.share(`user:${other.user}`, { role: 'owner' })
    await other.restart()
    await expectBody(other.tab.doc, '>')
  }
  await converge(owner, ...others)
}

/** Ann is offline. The witness takes no provisional changes. */
export async function startRoom(waitMsMax = 600_000, limits: EncryptionOptions['limits'] = manual) {
  const world = await startWorld(limits)
  const witness = await world.add('witness')
  const [ann, ben] = [await new Peer().join(world, 'ann', waitMsMax), await new Peer().join(world, 'ben', waitMsMax)]
  await shareWith(witness, ann.browser, ben.browser)
  await ann.browser.setOnline(false)
  return { world, witness, ann, ben }
}

/** Connects the browsers, and returns the text once all their tabs agree and have nothing left to save. */
export async function converge(...browsers: Browser[]): Promise<string> {
  for (const browser of browsers) await browser.setOnline(true)
  const docs = browsers.flatMap(({ tabs }) => tabs.map(({ doc }) => doc))
  const look = () => ({
    states: [...new Set(docs.map((doc) => `${bodyOf(doc)} ${versionOf(doc)}`))],
    unsaved: docs.filter(({ status }) => status.pending > 0 || status.connection !== 'live').length,
    unread: docs.filter((doc) => bridgeOf(doc).inbox.hasNews).length,
    problems: docs.flatMap((doc) => [...problemsOf(doc), bridgeOf(doc).error ?? []].flat()),
  })
  await expect.poll(look).toEqual({ states: [expect.any(String)], unsaved: 0, unread: 0, problems: [] })
  return bodyOf(docs[0] as Note)
}
