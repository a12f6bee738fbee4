/** The person's keys and a page's members. Components render again when their status changes. */
import type { Client } from '@joinery/client'
import { type DocumentEncryption, documentEncryption, type Encryption, openEncryption } from '@joinery/client/encrypted'
import { useClient } from '@joinery/client/react'
import { useSyncExternalStore } from 'react'
import type { Page } from '../model.ts'

function useWatched<T extends Encryption | DocumentEncryption>(source: T): T {
  useSyncExternalStore(source.subscribe, () => source.status)
  return source
}

export const useKeys = (): Encryption => useWatched(openEncryption(useClient() as Client))

export const useEncryption = (doc: Page): DocumentEncryption => useWatched(documentEncryption(doc))

/** Turns `user:ann` into `Ann`. */
export const nameOf = (who: string): string =>
  who.replace(/^user:(.)/, (_, first: string) => first.toUpperCase()) || 'Somebody'
