/** Errors from reading old document versions. Kept separate because existing programs enumerate `ServerErrorCode`. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const versionErrors = {
  VERSION_UNKNOWN: {
    status: 404,
    title: 'The document has no such version',
    advice: 'Use a version from the history of the document.',
  },
  VERSION_GONE: {
    status: 410,
    title: 'This version is no longer kept',
    advice: 'Use a later version. The --keep-history option sets how many versions the server keeps.',
  },
}

export type VersionErrorCode = keyof typeof versionErrors

export const VersionError: RefusalClass<'VersionError', VersionErrorCode> = refusalClass('VersionError', versionErrors)
export type VersionError = InstanceType<typeof VersionError>
