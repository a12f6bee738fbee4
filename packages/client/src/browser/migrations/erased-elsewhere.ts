/**
 * An earlier tab that erases a storage deletes its anchor, but does not know today's database. The next page of any
 * storage completes that erasure, because a storage that is named after a user may never be opened again.
 */
import { Bus } from '../../tabs/bus.ts'
import { openAnchored, type StoreInPage } from '../anchor.ts'
import { localTexts } from '../local-write-ahead.ts'
import { earlierLocks } from './earlier-tabs.ts'
import { BESIDE, besideKeys } from './keys.ts'

/** Notes that a storage is used beside earlier tabs. */
export function noteEarlierTabs(name: string): void {
  try {
    localTexts()?.setItem(BESIDE + name, '')
  } catch (error) {
    console.warn(error)
  }
}

export async function completeErasures({ factory, answerMsMax, locks }: StoreInPage): Promise<void> {
  for (const key of besideKeys()) {
    const name = key.slice(BESIDE.length)
    const isOver = (await earlierLocks(locks, name)).length === 0
    const bus = locks && new Bus(name, { locks, BroadcastChannel })
    const options = { name, persist: false, platform: { indexedDB: factory } }
    const store = await openAnchored(options, { name, factory, answerMsMax, bus }, false)
    await store.close()
    if (isOver) localStorage.removeItem(key)
  }
}
