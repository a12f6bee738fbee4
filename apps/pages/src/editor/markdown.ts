/** Pages as Markdown files. */
import type { DocOf } from '@joinery/client'
import type { Files, FileValue } from '@joinery/client/files'
import type { RichNode } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import type { pageSchema } from '../model.ts'

/** @param files hold the pictures, which become part of the text. */
export async function saveAsMarkdown(doc: DocOf<typeof pageSchema>, files: Files, title = ''): Promise<void> {
  const show = (file: FileValue): Promise<string> => files.read(doc.id, file).then(dataUrl)
  const content = await Promise.all(doc.root.body.toJSON().content.map((node) => withPictures(node, show)))
  const text = toMarkdown({ content })
  const url = URL.createObjectURL(new Blob([text], { type: 'text/markdown' }))
  const name = title.replace(/[\\/:*?"<>|]/g, ' ').trim() || 'Untitled'
  Object.assign(document.createElement('a'), { href: url, download: `${name}.md` }).click()
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
}

async function withPictures(node: RichNode, show: (file: FileValue) => Promise<string>): Promise<RichNode> {
  const file = node.type === 'picture' ? (node.attrs?.file as FileValue | undefined) : undefined
  if (file) {
    const src = await show(file).catch(() => {
      // A picture that cannot be read is exported as its name.
      return file.name
    })
    return { type: 'image', attrs: { src, alt: file.name } }
  }
  return node.content
    ? { ...node, content: await Promise.all(node.content.map((each) => withPictures(each, show))) }
    : node
}

function dataUrl(content: Blob): Promise<string> {
  const reader = new FileReader()
  return new Promise((resolve, reject) => {
    reader.onload = () => resolve(reader.result as string)
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(content)
  })
}
