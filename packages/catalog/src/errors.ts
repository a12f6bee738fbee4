/** The errors of the catalog: stable code, HTTP status, and what the caller should do. */
import {
  type ConditionErrorCode,
  conditionErrors,
  type ErrorEntry,
  type HttpErrorCode,
  httpErrors,
  type RefusalClass,
  refusalClass,
  syncErrors,
} from '@joinery/http'

/** The errors that the catalog adds to the generic HTTP errors. */
const ownErrors = {
  CATALOG_METADATA_INVALID: {
    status: 400,
    title: 'The metadata is invalid',
    advice: 'Send a JSON object. The detail names the field or the limit that is at fault.',
  },
  CATALOG_NOT_FOUND: { status: 404, title: 'There is no such entry', advice: 'Add it, or search for its id.' },
  CATALOG_QUERY_INVALID: {
    status: 400,
    title: 'The query is invalid',
    advice: 'The detail says where the error is. For the query language, run joinery catalog query --help.',
  },
  CATALOG_CURSOR_INVALID: {
    status: 400,
    title: 'The cursor is invalid for this request',
    advice: 'Start without a cursor, and send each cursor with the same parameters as the request that returned it.',
  },
  CATALOG_DELTA_MALFORMED: {
    status: 400,
    title: 'A delta is malformed',
    advice: 'Send deltas as returned by GET /crdt/delta.',
  },
  CATALOG_DELTA_MISMATCH: {
    status: 422,
    title: 'The fields of a delta do not match its bytes',
    advice: 'Send deltas unchanged.',
  },
  CATALOG_DELTA_FOREIGN: {
    status: 422,
    title: 'A delta does not belong to a catalog',
    advice: 'Send only deltas that a catalog node returned from GET /crdt/delta.',
  },
  CATALOG_DELTA_AHEAD: {
    status: 422,
    title: 'A delta has a timestamp in the future',
    advice: 'Correct the clock of the node that wrote it, or of this node.',
  },
  CATALOG_DELTA_FORKED: {
    status: 409,
    title: 'A delta conflicts with the known history of its author',
    advice:
      'Two nodes use the same identity, or an old copy of the data was restored: give one of them a new data directory.',
  },
  CATALOG_DELTA_EARLY: {
    status: 503,
    title: 'Too many deltas are waiting for missing dependencies',
    advice: 'Send the missing deltas first, then retry.',
  },
  CATALOG_VERSION_UNKNOWN: {
    status: 409,
    title: 'This version was not returned to this consumer',
    advice: 'Request GET /crdt/delta again, and acknowledge the version that it returns.',
  },
}

/** The values of `CatalogError.code`. */
export type CatalogErrorCode = HttpErrorCode | ConditionErrorCode | keyof typeof ownErrors

export const catalogErrors: Readonly<Record<CatalogErrorCode, ErrorEntry>> = {
  ...httpErrors,
  ...conditionErrors,
  ...syncErrors,
  ...ownErrors,
}

/** The error that a catalog throws when it refuses a request. */
export const CatalogError: RefusalClass<'CatalogError', CatalogErrorCode> = refusalClass('CatalogError', catalogErrors)
export type CatalogError = InstanceType<typeof CatalogError>
