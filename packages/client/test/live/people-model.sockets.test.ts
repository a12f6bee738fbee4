// Release test: many random histories.
/**
 * People sign in and out at random while tabs that share a slow storage keep editing, close and open. Then each person
 * signs in through a new tab, while the old ones stay open and untouched. These follow, every copy opens, and every
 * edit is at the server once under its author, or is listed as refused for its author.
 *
 * `JOINERY_SEED=7` runs one history of each kind, `JOINERY_SOAK=1` many.
 */
import { defineSchema, list, type Patch } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { partsOf } from '../../src/client/parts.ts'
import type { ClientStatus } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ items: list<string>() })
const PEOPLE = ['ann', 'ben', 'cy']
const STEPS = 120
const { JOINERY_SEED, JOINERY_SOAK } = process.env
const seeds = JOINERY_SEED ? [Number(JOINERY_SEED)] : Array.from({ length: JOINERY_SOAK ? 40 : 3 }, (_, i) => i + 1)

/** A cookie, a token that all tabs can read, or a token that only the tab has which was opened with it. */
type Credential = 'cookie' | 'shared token' | 'own token'

type Authored = readonly [item: string, who: string]

function itemsOf(patches: readonly Patch[], who: string): Authored[] {
  return patches.flatMap((patch) => (patch as { value: string[] }).value.map((item) => [item, who] as const))
}

function slowed(store: Store, random: SeededRandom): Store {
  const slow = ['head', 'log', 'value', 'values', 'setValue', 'commit']
  return new Proxy(store, {
    get(target, name: string) {
      const member = Reflect.get(target, name, target)
      if (typeof member !== 'function') return member
      if (!slow.includes(name)) return member.bind(target)
      return async (...args: unknown[]) => {
        const result = await member.apply(target, args)
        if (random.below(2) === 0) await pace(random.below(6))
        return result
      }
    },
  })
}

async function start(seed: number, credential: Credential) {
  let signIns = 0
  /** Only the token of the latest sign-in is valid. */
  let signedIn: { readonly who: string; readonly token: string } | undefined = { who: 'ann', token: 'ann 0' }
  const at = await startPeople({
    authenticate: (_, { key }) => {
      if (key === 'backend') return identityOf(key)
      return signedIn !== undefined && (credential === 'cookie' || key === signedIn.token) && identityOf(signedIn.who)
    },
  })
  const line = await startProxy(Number(new URL(at.url).port))
  const origin = newOrigin(line.url)
  onTestFinished(async () => {
    await origin.close()
    await line.close()
  })
  const latency = seededRandom(seed)
  const openStore = async () => slowed(memoryStore({ medium: origin.medium }), latency)
  /** The author of each edit. Undefined for those made during a switch, which belong to one of the two people. */
  const made = new Map<string, string | undefined>()

  /** Without a valid token, sign-in libraries return an old one, throw, or wait for the person. */
  function authOfNewTab(): () => Promise<string> {
    const own = signedIn
    const manner = latency.below(3)
    return async () => {
      if (signedIn !== undefined && (credential === 'shared token' || own === signedIn)) return signedIn.token
      if (manner === 0) return own?.token ?? ''
      if (manner === 1) throw new Error('signed out')
      return new Promise(() => {})
    }
  }

  async function openTab(user?: string) {
    const auth = credential === 'cookie' ? undefined : authOfNewTab()
    const limits = { authTimeoutMs: 50 }
    const client = origin.openTab({ openStore, nodeId: 'laptop', limits, ...(auth && { auth }), ...(user && { user }) })
    const { context } = partsOf(client)
    let shown = context.turn
    const doc = client.open('plan', schema)
    await doc.ready
    const edit = (): void => {
      if (doc.status.connection === 'live') shown = context.turn
      const item = `edit ${made.size}`
      made.set(item, shown === context.turn ? shown.person : undefined)
      doc.change(({ items }) => items.push(item))
    }
    return { client, context, doc, user, edit }
  }

  /** Undefined signs out. */
  function signIn(who: string | undefined): void {
    signIns += 1
    signedIn = who === undefined ? undefined : { who, token: `${who} ${signIns}` }
    line.cut()
    line.restore()
  }

  async function authorsAtServer(): Promise<Authored[]> {
    const { entries } = (await at.call('backend', 'GET', 'docs/plan/history?limit=1000')).json
    return entries.flatMap(({ who, patches }: { who: string; patches: Patch[] }) => itemsOf(patches, who))
  }

  return { made, openTab, signIn, authorsAtServer }
}

describe.each<[string, Credential, (string | undefined)[]]>([
  ['one tab', 'cookie', [undefined]],
  ['two tabs', 'shared token', [undefined, undefined]],
  ['three tabs', 'cookie', [undefined, undefined, undefined]],
  ['three tabs', 'own token', [undefined, undefined, undefined]],
  ['tabs with `user`', 'own token', PEOPLE],
  ['tabs with and without `user`', 'cookie', ['ann', 'ben', undefined]],
])('%s, %s', (_, credential, users) => {
  it.each(seeds)('seed %i', { timeout: 60_000 }, async (seed) => {
    const random = seededRandom(seed)
    const { made, openTab, signIn, authorsAtServer } = await start(seed, credential)
    const tabs = await Promise.all(users.map(openTab))
    const restarting = new Map<number, Promise<void>>()
    const restart = async (i: number): Promise<void> => {
      await tabs[i]?.client.close()
      tabs[i] = await openTab(users[i])
      restarting.delete(i)
    }
    for (let step = 0; step < STEPS; step += 1) {
      for (const [i, tab] of tabs.entries()) if (!restarting.has(i) && random.below(4) > 0) tab.edit()
      const [action, i] = [random.below(40), random.below(tabs.length)]
      if (action < 4) signIn(PEOPLE[random.below(PEOPLE.length + 1)])
      else if (action === 4 && !restarting.has(i)) restarting.set(i, restart(i))
      else if (action < 20) tabs[i]?.client.connectNow()
      await pace(random.below(10))
    }
    await Promise.all(restarting.values())
    await Promise.all(tabs.map(({ doc }) => doc.durable()))

    const kept: Authored[] = []
    for (const who of PEOPLE) {
      signIn(undefined)
      const isRefused = ({ online, lastError }: ClientStatus) => !online && lastError?.code === 'CLIENT_UNAUTHENTICATED'
      await until(() => tabs.every(({ client }) => isRefused(client.status)), 'all tabs are signed out')
      signIn(who)
      const { client, context, doc, edit } = await openTab(users[0] && who)
      const theirs = [{ context, doc }, ...tabs.filter(({ user = who }) => user === who)]
      const isLive = (tab: (typeof theirs)[0]) =>
        tab.context.person === `user:${who}` && tab.context.session.online && tab.doc.status.connection === 'live'
      await until(() => theirs.every(isLive), `the tabs of ${who} are live`)
      edit()
      for (const { patches } of doc.refused.list) kept.push(...itemsOf(patches, `user:${who}`))
      if (doc.refused.list.length > 0) await doc.refused.discard()
      await doc.saved()
      await client.close()
    }
    // Only what a tab types while it takes over a copy that was just replaced may be refused.
    expect(kept.length).toBeLessThan(made.size / 5)
    kept.push(...(await authorsAtServer()))
    expect(kept.map(([item]) => item).sort()).toEqual([...made.keys()].sort())
    expect(kept.filter(([item, who]) => (made.get(item) ?? who) !== who)).toEqual([])
  })
})
