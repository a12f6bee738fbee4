/** Replaces the IndexedDB adapters. In a simulated page, the global `indexedDB` is the device's disk. */
import type { Disk } from '../runtime/disk.ts'

const METHODS = [
  'identity',
  'close',
  'head',
  'log',
  'snapshot',
  'value',
  'values',
  'setValue',
  'commit',
  'compact',
] as const

const disk = () => indexedDB as unknown as Disk

export const valuesInOrigin = async () => []
export const watchAnchor = async () => 'anchor'
export const pageDatabaseName = (name: string) => name
export const format5Name = (name: string) => `${name}-5`
export const hasValues = async () => false
export const openExisting = async () => undefined

export async function openPageStore(): Promise<object> {
  const store = disk().open()
  return Object.fromEntries(METHODS.map((name) => [name, store[name]]))
}

export const openReader = async () => undefined
export const openFormat5 = async () => undefined
