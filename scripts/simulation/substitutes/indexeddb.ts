/** Replaces the IndexedDB adapter. In a simulated page, the global `indexedDB` is the device's disk. */
import type { Store } from '@joinery/sync'
import type { Disk } from '../runtime/disk.ts'

const disk = () => indexedDB as unknown as Disk

export const versionFor = () => 0
export const openExisting = async () => undefined
export const valuesInOrigin = async () => []
export const openBasicStore = async () => disk().open()
export const readIndexedDb = <Result>(_: unknown, read: (store: Store) => Result) => read(disk().open())
