/** Errors for file requests. Separate from `ServerErrorCode`, which existing programs match exhaustively. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const fileErrors = {
  FILE_UNKNOWN: {
    status: 404,
    title: 'The document has no such file',
    advice: 'Try again later: whoever added it may not have sent all of it. Unused files are removed after a time.',
  },
  UPLOAD_ELSEWHERE: {
    status: 409,
    title: 'The upload does not continue there',
    advice: 'Send the file from the byte that `received` names.',
  },
  DOCUMENT_BEHIND: {
    status: 409,
    title: 'The document lacks changes that the sender has seen',
    advice: 'Open the document on a device that has them, so that it comes back after a restore. Then try again.',
  },
  FILE_DIFFERS: {
    status: 422,
    title: 'The content is not the one that the address names',
    advice: 'Send the file again from its beginning, to the SHA-256 of its bytes.',
  },
  FILES_FULL: {
    status: 413,
    title: 'The tenant has no room for this file',
    advice: 'Remove files that are not needed, or ask whoever runs the server for more room.',
  },
  RANGE_INVALID: {
    status: 416,
    title: 'The file has no such range',
    advice: 'Ask for bytes before its end, or for all of it.',
  },
  FILE_DAMAGED: {
    status: 500,
    title: 'The stored file is damaged',
    advice: 'Add the file again, or restore it from a backup.',
  },
}

/** Creates the error for corrupted content: a plain `Error` with a `code`, so that its message is logged. */
export function damagedFile(folder: string, problem: string): Error {
  const message = `the file in ${folder} is damaged: ${problem}. Add it again, or restore it from a backup`
  return Object.assign(new Error(message), { code: 'FILE_DAMAGED' })
}

export const isDamagedFile = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'FILE_DAMAGED'

export type FileErrorCode = keyof typeof fileErrors

export const FileError: RefusalClass<'FileError', FileErrorCode> = refusalClass('FileError', fileErrors)
export type FileError = InstanceType<typeof FileError>
