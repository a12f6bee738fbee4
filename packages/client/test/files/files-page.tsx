/** The side of the page: pictures as an application pastes and shows them, for tests to call. */
import { defineSchema, lww } from '@joinery/core'
import { type ReactElement, StrictMode } from 'react'
import { flushSync } from 'react-dom'
import { createRoot, type Root } from 'react-dom/client'
import { browserStorage } from '../../src/browser.ts'
import { type Files, type FileValue, openFiles, type Upload } from '../../src/files.ts'
import { type Client, createClient } from '../../src/index.ts'
import { useFile, useUploads } from '../../src/react/use-file.ts'
import { JoineryProvider } from '../../src/react.ts'

export interface FilesPage {
  /** @param database for documents; by default they are in memory. */
  start(url: string, nodeId: string, database?: string): void
  /** Writes random text into a document. Resolves when that is on the disk. */
  write(document: string, length: number): Promise<void>
  /** Adds a picture of this width to a document. */
  paste(document: string, width: number): Promise<FileValue>
  /** Adds a file of random bytes. */
  attach(document: string, bytes: number): Promise<FileValue>
  /** Shows a picture, and answers how wide it is. */
  show(document: string, file: FileValue): Promise<number>
  /** The number of bytes at the address of a file. */
  load(document: string, file: FileValue): Promise<number>
  /** Shows pictures with React, and what is still to be sent. */
  render(document: string, ...shown: FileValue[]): void
  uploads(): readonly Pick<Upload, 'state' | 'sent'>[]
  saved(): Promise<void>
}

let client: Client
let files: Files
let root: Root | undefined

function Picture({ document, file }: { readonly document: string; readonly file: FileValue }): ReactElement {
  // A new object for each render.
  const { url, received } = useFile(document, { ...file })
  const waiting = useUploads().length
  return url === undefined ? (
    <progress value={received} max={file.size} />
  ) : (
    <img src={url} alt={`${waiting} waiting`} />
  )
}

const page: FilesPage = {
  start(url, nodeId, name) {
    client = createClient({ url, tenant: 'acme', nodeId, storage: browserStorage({ name: name ?? nodeId }) })
    files = openFiles(client)
  },
  async write(document, length) {
    const doc = client.open(document, defineSchema({ note: lww() }))
    await doc.ready
    doc.change(({ note }) => note.set(Array.from({ length: length / 36 }, () => crypto.randomUUID()).join('')))
    await doc.durable()
  },
  async paste(document, width) {
    const canvas = Object.assign(window.document.createElement('canvas'), { width, height: 10 })
    const picture = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, 'image/png'))
    return files.add(document, picture as Blob)
  },
  attach(document, bytes) {
    const content = new Uint8Array(bytes)
    for (let at = 0; at < bytes; at += 65_536) crypto.getRandomValues(content.subarray(at, at + 65_536))
    return files.add(document, content)
  },
  async show(document, file) {
    const image = new Image()
    image.src = await files.url(document, file)
    await image.decode()
    return image.naturalWidth
  },
  load: async (document, file) => (await (await fetch(await files.url(document, file))).arrayBuffer()).byteLength,
  render(document, ...shown) {
    root ??= createRoot(window.document.body.appendChild(window.document.createElement('main')))
    // biome-ignore lint/suspicious/noArrayIndexKey: a component is to stay while its file changes.
    const pictures = shown.map((file, at) => <Picture key={at} document={document} file={file} />)
    flushSync(() =>
      root?.render(
        <StrictMode>
          <JoineryProvider client={client}>{pictures}</JoineryProvider>
        </StrictMode>,
      ),
    )
  },
  uploads: () => files.uploads.list.map(({ state, sent }) => ({ state, sent })),
  saved: () => files.saved(),
}

Object.assign(globalThis, { sdk: page })
