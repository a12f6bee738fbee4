/** The error for a write that would exceed a tenant's quota. */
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
