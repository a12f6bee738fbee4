import { type Store, StoreError, type StoreErrorCode } from '@joinery/sync'
import type { Page } from 'playwright-core'
import type { PageStoreOptions } from '../../src/indexeddb/store.ts'
import type { Answer, OpenedStore, StorePage } from './store-page.ts'

/** A store in a page, called from here. */
export interface RemoteStore extends Store {
  /** By which the page knows it. */
  readonly handle: number
  /** The code with which the store was lost. */
  readonly lost: () => Promise<string>
}

const methods = [
  'commit',
  'head',
  'log',
  'snapshot',
  'compact',
  'value',
  'values',
  'setValue',
  'close',
] as const satisfies readonly (keyof Store)[]

interface PageGlobal {
  readonly storePage: StorePage
}

function valueIn<T>(answer: Answer<T>): T {
  if (answer.ok) return answer.value
  throw new StoreError(answer.code as StoreErrorCode, answer.message, { cause: answer.cause })
}

/** Opens a store in a page that runs `store-page.ts`. */
export async function openIn(page: Page, options: Omit<PageStoreOptions, 'platform'>): Promise<RemoteStore> {
  const opened: OpenedStore = valueIn(
    await page.evaluate((given) => (globalThis as unknown as PageGlobal).storePage.open(given), options),
  )
  const { handle, identity } = opened
  const call =
    (method: (typeof methods)[number]) =>
    async (...parameters: unknown[]) => {
      const answer: Answer<unknown> = await page.evaluate(
        ([at, name, all]) => (globalThis as unknown as PageGlobal).storePage.call(at, name, all),
        [handle, method, parameters] as const,
      )
      return valueIn(answer)
    }
  const calls = Object.fromEntries(methods.map((method) => [method, call(method)])) as unknown as Store
  return {
    ...calls,
    handle,
    identity,
    lost: () => page.evaluate((at) => (globalThis as unknown as PageGlobal).storePage.lost(at), handle),
  }
}
