/** Pictures: picked, pasted or dropped, and shown from this device or the server. */
import type { Files, FileValue } from '@joinery/client/files'
import { Extension } from '@tiptap/core'
import { Plugin } from '@tiptap/pm/state'
import type { EditorView } from '@tiptap/pm/view'

declare module '@tiptap/core' {
  interface Commands<ReturnType> {
    pictures: { pickPicture: () => ReturnType }
  }
}

/** Returns whether there is a picture among the files. */
type AddPictures = (view: EditorView, found: FileList | null | undefined, position?: number) => boolean

export function pictures(files: Files, document: string, onError: (error: unknown) => void): Extension {
  const add: AddPictures = (view, found, position) => {
    const images = [...(found ?? [])].filter(({ type }) => type.startsWith('image/'))
    for (const each of images)
      files
        .add(document, each)
        .then((file) => insert(view, file, position))
        .catch(onError)
    return images.length > 0
  }
  return Extension.create({
    name: 'pictures',
    addCommands: () => ({
      pickPicture:
        () =>
        ({ view, dispatch }) => {
          if (dispatch) pick((found) => add(view, found))
          return true
        },
    }),
    addProseMirrorPlugins: () => [pictureViews(files, document), inputPlugin(add)],
  })
}

export function pictureViews(files: Files, document: string): Plugin {
  return new Plugin({
    props: { nodeViews: { picture: ({ attrs }) => viewOf(files, document, attrs.file as FileValue | null) } },
  })
}

function inputPlugin(add: AddPictures): Plugin {
  return new Plugin({
    props: {
      handlePaste: (view, event) => add(view, event.clipboardData?.files),
      handleDrop: (view, { dataTransfer, clientX: left, clientY: top }) =>
        add(view, dataTransfer?.files, view.posAtCoords({ left, top })?.pos),
    },
  })
}

function pick(onPicked: (found: FileList | null) => void): void {
  const input = Object.assign(document.createElement('input'), { type: 'file', accept: 'image/*' })
  input.addEventListener('change', () => onPicked(input.files))
  input.click()
}

function insert(view: EditorView, file: FileValue, position: number | undefined): void {
  if (view.isDestroyed) return
  const { tr, schema, selection, doc } = view.state
  const at = Math.min(position ?? selection.head, doc.content.size)
  view.dispatch(tr.insert(at, schema.node('picture', { file })).scrollIntoView())
}

function viewOf(files: Files, document: string, file: FileValue | null): { dom: HTMLElement; destroy(): void } {
  const image = new Image()
  image.className = 'picture'
  image.alt = file?.name ?? ''
  const end = new AbortController()
  if (file !== null) {
    files.url(document, file, { signal: end.signal }).then(
      (url) => {
        image.src = url
      },
      () => {
        // The page shows a placeholder.
        image.classList.add('is-missing')
      },
    )
  }
  return { dom: image, destroy: () => end.abort() }
}
