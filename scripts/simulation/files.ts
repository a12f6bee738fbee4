/** The steps and the check for attached files. A file's name and content are a mark. */
import type { FileValue } from '@joinery/client/files'
import { openSnapshot } from '@joinery/core'
import { markOf } from './edits.ts'
import type { Step } from './history.ts'
import { Violation } from './oracle/judge.ts'
import type { Page } from './world/page.ts'
import { type Board, DOCUMENT } from './world/schema.ts'
import { OUTSIDER, type World } from './world/world.ts'

const READ_MS_MAX = 60_000

const incarnationOf = (doc: Board) => openSnapshot(doc.snapshot()).incarnation

export const attach = ({ ledger, attachments, features }: World, page: Page, step: Step) =>
  page.start(async (doc) => {
    if (!page.isEditable) return
    const name = markOf(step)
    // Seeded content belongs to no incarnation until the device has synced it.
    const origin = features.has('seed') ? undefined : incarnationOf(doc)
    const file = await page.files().add(doc, Buffer.from(`${name} `), { name })
    attachments.push({ file, origin, device: page.device, isIntact: true })
    if (!page.isEditable) return
    doc.change(({ files }) => files.push(file), { undo: false })
    ledger.intend(page.edited(), { path: ['files'], kind: 'collection', marks: [] }, [name])
  })

export async function damageFiles({ attachments }: World, { device }: Page): Promise<void> {
  for (const kept of await device.files.list()) await device.files.put(kept, new Blob(['#'.repeat(kept.file.size)]))
  for (const each of attachments) each.isIntact &&= each.device !== device
}

export async function checkFiles(world: World, witness: Page): Promise<void> {
  for (const { file, origin, device, isIntact } of world.attachments) {
    const { name, hash } = file
    const isServedTo = async (user: string) =>
      (await world.server.call('GET', `docs/${DOCUMENT}/files/${hash}`, { user, tolerated: [403, 404] })) !== undefined
    if (await isServedTo(OUTSIDER)) throw new Violation('leaked', `an outsider reads the file ${name}`)
    if (origin !== undefined && origin !== incarnationOf(witness.doc)) {
      if (await isServedTo(world.owner.user)) throw new Violation('leaked', `another document has the file ${name}`)
      continue
    }
    const [author] = world.pagesOf(device)
    if (author === undefined || ![...witness.doc.root.files].some((each) => each.name === name)) continue
    const content = await read(isIntact ? witness : author, file)
    if (content === `${name} ` || (content instanceof Error && !isIntact)) continue
    const uploads = author.files().uploads.list.map(({ file, state, error }) => `${file.name} ${state} ${error ?? ''}`)
    throw new Violation('file', `reading ${name} gives "${content}"; the author's uploads: [${uploads.join(', ')}]`)
  }
}

function read(page: Page, file: FileValue): Promise<string | Error> {
  return page.run((doc) => {
    const timeout = new AbortController()
    setTimeout(() => timeout.abort(), READ_MS_MAX)
    return page
      .files()
      .read(doc, file, { signal: timeout.signal })
      .then(
        (blob) => blob.text(),
        (error: Error) => error,
      )
  })
}
