/** Errors for file requests. Separate from `ServerErrorCode`, which existing programs match exhaustively. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const fileErrors = {
  FILE_UNKNOWN: {
    status: 404,
    title: 'The document has no such file',
    advice: 'Try again later: the upload may not be complete yet. Unused files are eventually removed.',
  },
  UPLOAD_ELSEWHERE: {
    status: 409,
    title: 'The upload cannot resume at this offset',
    advice: 'Resume the upload at the byte offset given in `received`.',
  },
  DOCUMENT_BEHIND: {
    status: 409,
    title: 'The document lacks changes that the sender has seen',
    advice: 'Open the document on a device that has the changes, to recover them after a restore. Then try again.',
  },
  FILE_DIFFERS: {
    status: 422,
    title: 'The content does not match the hash in the URL',
    advice: 'Upload the whole file again, with the SHA-256 hash of its content in the URL.',
  },
  FILES_FULL: {
    status: 413,
    title: 'The file would exceed the storage quota of the tenant',
    advice: 'Remove files that are not needed, or ask the server operator to raise the quota.',
  },
  RANGE_INVALID: {
    status: 416,
    title: 'The requested range is outside the file',
    advice: 'Request a range within the file, or omit the Range header.',
  },
  FILE_DAMAGED: {
    status: 500,
    title: 'The stored file is damaged',
    advice: 'Add the file again, or restore it from a backup.',
  },
}

/** Creates the error for corrupted content: a plain `Error` with a `code`, so that its message is logged. */
export function damagedFile(folder: string, problem: string): Error {
  const message = `the file in ${folder} is damaged: ${problem}. Upload the file again, or restore it from a backup`
  return Object.assign(new Error(message), { code: 'FILE_DAMAGED' })
}

export const isDamagedFile = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'FILE_DAMAGED'

export type FileErrorCode = keyof typeof fileErrors

export const FileError: RefusalClass<'FileError', FileErrorCode> = refusalClass('FileError', fileErrors)
export type FileError = InstanceType<typeof FileError>
