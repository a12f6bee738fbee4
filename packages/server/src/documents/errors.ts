/** The errors with which features refuse a read or write. */
import { type RefusalClass, refusalClass } from '@joinery/http'

/** Kept separate from `ServerErrorCode`, because extending that type would break code that handles it exhaustively. */
export const quotaErrors = {
  QUOTA_EXCEEDED: {
    status: 429,
    title: 'The tenant has reached a quota',
    advice: 'Delete documents, or ask the server operator to raise the limit.',
  },
}

export type QuotaErrorCode = keyof typeof quotaErrors

export const QuotaError: RefusalClass<'QuotaError', QuotaErrorCode> = refusalClass('QuotaError', quotaErrors)
export type QuotaError = InstanceType<typeof QuotaError>

/** Defined here and not by the encryption feature, because servers pass it on when they forward a write. */
export const contentErrors = {
  DOCUMENT_ENCRYPTED: {
    status: 409,
    title: 'The document is encrypted',
    advice: 'Open it with joinery/client/encrypted on a device that has its key.',
  },
}

export const ContentError: RefusalClass<'ContentError', keyof typeof contentErrors> = refusalClass(
  'ContentError',
  contentErrors,
)
