/** The quota error. It has its own table because existing programs enumerate `ServerErrorCode` exhaustively. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const quotaErrors = {
  QUOTA_EXCEEDED: {
    status: 429,
    title: 'The tenant has used up a limit',
    advice: 'Delete documents, or ask whoever runs the server to raise the limit.',
  },
}

export type QuotaErrorCode = keyof typeof quotaErrors

export const QuotaError: RefusalClass<'QuotaError', QuotaErrorCode> = refusalClass('QuotaError', quotaErrors)
export type QuotaError = InstanceType<typeof QuotaError>
