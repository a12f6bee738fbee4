/**
 * The marks in a folder, table or bucket that say which stores have written files to it. They are in a folder of their
 * own: for a piece at the top level, the collector of earlier releases would remove every file.
 */
import { createHash } from 'node:crypto'
import type { FileStore } from '@joinery/sync'

/**
 * The owner wrote first, or has claimed the place. A guest has added files to a place that it does not own. A fork is
 * a store that has found that a copy of it uses the place too.
 */
export type Role = 'owner' | 'guest' | 'fork'

export interface Mark {
  readonly name: string
  readonly role: Role
  readonly writtenMs: number
}

export const MARKS = 'joinery-stores/'
/** The folders of lost files that the operator has given up, one on each line. */
export const GIVEN_UP: string = `${MARKS}given-up`
const MARK = /^joinery-stores\/(owner|guest|fork)-[0-9a-f]{32}$/
const TOKEN = /^joinery-stores\/token-[0-9a-f]{32}$/

export const isMark = (name: string): boolean => MARK.test(name) || TOKEN.test(name) || name === GIVEN_UP

/** Names of pieces cannot have all characters of a store id. */
const digest = (storeId: string): string => createHash('sha256').update(storeId).digest('hex').slice(0, 32)

export const isMarkOf = ({ name }: Mark, storeId: string): boolean => name.endsWith(digest(storeId))

export async function readMarks(files: FileStore): Promise<readonly Mark[]> {
  const marks: Mark[] = []
  for await (const { name, writtenMs } of files.list(MARKS)) {
    const role = MARK.exec(name)?.[1] as Role | undefined
    if (role !== undefined) marks.push({ name, role, writtenMs })
  }
  return marks
}

const TAKEN_OVER = 'It has taken this place over. '

export async function writeMark(files: FileStore, storeId: string, role: Role, remark = ''): Promise<void> {
  const text = `The Joinery store ${storeId} keeps files here as ${role}. ${remark}Do not remove this mark.\n`
  await files.write(`${MARKS}${role}-${digest(storeId)}`, Buffer.from(text))
}

/** Whether no other store has marked the place, now or before. */
export async function isOnlyUser(files: FileStore, storeId: string): Promise<boolean> {
  for (const mark of await readMarks(files)) {
    if (mark.role === 'fork' || !isMarkOf(mark, storeId)) return false
    if (Buffer.from((await files.read(mark.name)) ?? TAKEN_OVER).includes(TAKEN_OVER)) return false
  }
  return true
}

const tokenOf = (storeId: string): string => `${MARKS}token-${digest(storeId)}`

/** See `history-token.ts`. */
export async function readToken(files: FileStore, storeId: string): Promise<string | undefined> {
  const bytes = await files.read(tokenOf(storeId))
  return bytes && Buffer.from(bytes).toString()
}

export function writeToken(files: FileStore, storeId: string, token: string): Promise<void> {
  return files.write(tokenOf(storeId), Buffer.from(token))
}

/**
 * Makes a store the only owner of a place for files. From then on its servers remove the files there that its
 * documents do not refer to, also those that other stores have added. Returns the number of marks that were replaced.
 */
export async function claimFiles(files: FileStore, storeId: string): Promise<number> {
  const tokens: string[] = []
  for await (const { name } of files.list(MARKS)) if (TOKEN.test(name)) tokens.push(name)
  await files.remove(tokens)
  return await replaceMarks(files, storeId)
}

/** Unlike a claim, it leaves the token of the previous owner, by which that one can tell that nobody decided this. */
export async function replaceMarks(files: FileStore, storeId: string): Promise<number> {
  const others = (await readMarks(files)).filter((mark) => mark.role === 'fork' || !isMarkOf(mark, storeId))
  // A store that is moved back gets its earlier id again.
  await files.remove([tokenOf(storeId)])
  await writeMark(files, storeId, 'owner', TAKEN_OVER)
  await files.remove(others.map(({ name }) => name))
  return others.length
}
