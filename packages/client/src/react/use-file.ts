'use client'
/**
 * Files and images in React, apart from the other hooks, so that only pages with files load them.
 *
 *     const { url, received } = useFile(doc, cover)
 *     return url ? <img src={url} /> : <progress value={received} max={cover.size} />
 */
import { useEffect, useState, useSyncExternalStore } from 'react'
import { readWhenPermitted } from '../files/roles.ts'
import type { DocumentOfFile } from '../files/types.ts'
import { type Files, type FileValue, openFiles, type Upload } from '../files.ts'
import { partsOf } from '../parts.ts'
import { type HeldUrl, holdUrl } from './object-urls.ts'
import { never, useClient } from './provider.ts'

export interface ShownFile {
  /** For `<img src>` and links; undefined until the file is on this device. Revoked when no component shows the file. */
  readonly url: string | undefined
  /** So many bytes have arrived. */
  readonly received: number
  /** Why it cannot be shown. After `PERMISSION_DENIED`, it is read again when the open document has a role. */
  readonly error: unknown
}

const NOTHING: ShownFile = { url: undefined, received: 0, error: undefined }

/** The files of the client of the provider above; undefined on a server. */
export function useFiles(): Files | undefined {
  const client = useClient()
  return client && openFiles(client)
}

/** A file of a document, for as long as a component shows it. @param file what the document has of it; undefined for none. */
export function useFile(document: DocumentOfFile, file: FileValue | undefined): ShownFile {
  const client = useClient()
  const files = useFiles()
  const [shown, setShown] = useState({ of: '', ...NOTHING })
  // Applications may make a new object for each render.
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
      // The component may return to this file, and must not get the revoked address then.
      show(NOTHING)
      gone.abort()
      held?.release()
    }
  }, [client, files, asked])
  return shown.of === asked ? shown : NOTHING
}

const NONE: readonly Upload[] = []

/** Files that the server does not have yet. Re-renders as they are sent. */
export function useUploads(): readonly Upload[] {
  const uploads = useFiles()?.uploads
  const read = (): readonly Upload[] => uploads?.list ?? NONE
  return useSyncExternalStore(uploads?.subscribe ?? never, read, read)
}
