'use client'
/**
 * Files and images for React. A separate entry point, so that only pages with files load this code.
 *
 *     const { url, received } = useFile(doc, cover)
 *     return url ? <img src={url} /> : <progress value={received} max={cover.size} />
 */
import { useEffect, useState, useSyncExternalStore } from 'react'
import { never } from '../binding/no-ops.ts'
import { type HeldUrl, holdUrl } from '../binding/object-urls.ts'
import { partsOf } from '../client/parts.ts'
import { readWhenPermitted } from '../files/roles.ts'
import type { DocumentOfFile } from '../files/types.ts'
import { type Files, type FileValue, openFiles, type Upload } from '../files.ts'
import { useClient } from './provider.ts'

/** The download state of a file, as returned by `useFile`. */
export interface ShownFile {
  /** An object URL, or undefined until the file is on this device. Revoked when no component shows the file. */
  readonly url: string | undefined
  /** The number of bytes downloaded so far. */
  readonly received: number
  /** The read error, if any. `PERMISSION_DENIED` is retried when the user gains a role in the open document. */
  readonly error: unknown
}

const NOTHING: ShownFile = { url: undefined, received: 0, error: undefined }

/** Returns the file API of the nearest provider's client, or undefined during server-side rendering. */
export function useFiles(): Files | undefined {
  const client = useClient()
  return client && openFiles(client)
}

/** Loads a file while the component is mounted. `file` is the reference stored in the document, if any. */
export function useFile(document: DocumentOfFile, file: FileValue | undefined): ShownFile {
  const client = useClient()
  const files = useFiles()
  const [shown, setShown] = useState({ of: '', ...NOTHING })
  // Compare by value, since the arguments may be new objects on each render.
  const asked = JSON.stringify([typeof document === 'string' ? document : document.id, file])
  useEffect(() => {
    const [id, value] = JSON.parse(asked) as [string, FileValue | null | undefined]
    if (client === undefined || files === undefined || !value) return
    const gone = new AbortController()
    const show = (change: Partial<ShownFile>): void => {
      if (!gone.signal.aborted) setShown({ of: asked, ...NOTHING, ...change })
    }
    const onProgress = (received: number): void => show({ received })
    let held: HeldUrl | undefined
    const { signal } = gone
    const read = async (): Promise<void> => {
      const content = await files.read(id, value, { signal, onProgress })
      if (signal.aborted) return
      held = holdUrl(value.hash, content)
      show({ url: held.url, received: value.size })
    }
    void readWhenPermitted(partsOf(client), { document: id, read, onError: (error) => show({ error }), signal })
    return () => {
      // Reset, so that the component does not get the revoked URL if it shows this file again.
      show(NOTHING)
      gone.abort()
      held?.release()
    }
  }, [client, files, asked])
  return shown.of === asked ? shown : NOTHING
}

const NONE: readonly Upload[] = []

/** Returns the pending file uploads. Re-renders as they progress. */
export function useUploads(): readonly Upload[] {
  const uploads = useFiles()?.uploads
  const read = (): readonly Upload[] => uploads?.list ?? NONE
  return useSyncExternalStore(uploads?.subscribe ?? never, read, read)
}
