/** The refusal of a write that exceeds a limit of its tenant. */
import { type RefusalClass, refusalClass } from '@joinery/http'

/** A separate table, because released programs list all codes of `ServerErrorCode`. */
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
