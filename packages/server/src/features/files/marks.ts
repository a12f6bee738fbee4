/**
 * Ownership marks, which record the stores that have written files to a folder, table or bucket. They are kept in a
 * subfolder, because a top-level entry would make the collector of earlier releases remove every file.
 */
import type { FileStore } from '@joinery/sync'
import { digest } from './pieces.ts'

/**
 * A store's relation to a file store. The `owner` wrote first or has claimed it. A `guest` has added files without
 * owning it. `fork` means that two copies of the same store were found to use it.
 */
export type Role = 'owner' | 'guest' | 'fork'

export interface Mark {
  readonly name: string
  readonly role: Role
  readonly writtenMs: number
}

export const MARKS = 'joinery-stores/'
/** Lists the folders of files whose loss the operator has accepted, one per line. */
export const GIVEN_UP: string = `${MARKS}given-up`
const MARK = /^joinery-stores\/(owner|guest|fork)-[0-9a-f]{32}$/
const TOKEN = /^joinery-stores\/token-[0-9a-f]{32}$/

export const isMark = (name: string): boolean => MARK.test(name) || TOKEN.test(name) || name === GIVEN_UP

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

/** Returns true if only this document store has ever used the file storage. */
export async function isOnlyUser(files: FileStore, storeId: string): Promise<boolean> {
  for (const mark of await readMarks(files)) {
    if (mark.role === 'fork' || !isMarkOf(mark, storeId)) return false
    if (Buffer.from((await files.read(mark.name)) ?? TAKEN_OVER).includes(TAKEN_OVER)) return false
  }
  return true
}

const tokenOf = (storeId: string): string => `${MARKS}token-${digest(storeId)}`

/** Reads the token that detects copies of a store. See `history-token.ts`. */
export async function readToken(files: FileStore, storeId: string): Promise<string | undefined> {
  const bytes = await files.read(tokenOf(storeId))
  return bytes && Buffer.from(bytes).toString()
}

export function writeToken(files: FileStore, storeId: string, token: string): Promise<void> {
  return files.write(tokenOf(storeId), Buffer.from(token))
}

/**
 * Makes a store the sole owner of a file store. From then on, its servers remove all files that its documents do not
 * refer to, including files added by other stores. Returns the number of marks replaced.
 */
export async function claimFiles(files: FileStore, storeId: string): Promise<number> {
  const tokens: string[] = []
  for await (const { name } of files.list(MARKS)) if (TOKEN.test(name)) tokens.push(name)
  await files.remove(tokens)
  return await replaceMarks(files, storeId)
}

/** Like `claimFiles`, but keeps the previous owner's token, so that it can detect the automatic takeover. */
export async function replaceMarks(files: FileStore, storeId: string): Promise<number> {
  const others = (await readMarks(files)).filter((mark) => mark.role === 'fork' || !isMarkOf(mark, storeId))
  // Remove any stale token: a store that is moved back to its old location regains its earlier id.
  await files.remove([tokenOf(storeId)])
  await writeMark(files, storeId, 'owner', TAKEN_OVER)
  await files.remove(others.map(({ name }) => name))
  return others.length
}
