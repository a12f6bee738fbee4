// Exported first, because this order of modules compresses better in a bundle.
export { createHttpClient, type HttpClientOptions } from './http-client.ts'

// The remaining exports are in alphabetical order.

export { ClientError, type ClientErrorCode, clientErrorTable, type Problem } from './errors.ts'
export { type Fetch, type FetchAnswer, type Host, systemFetch, systemHost } from './host.ts'
export { type ClientLimits, defaultClientLimits } from './limits.ts'
export { type MemoryQueueMedium, memoryQueue, memoryQueueMedium } from './queue/memory.ts'
export type { Queue, QueueChange } from './queue/port.ts'
export type {
  ClientStatus,
  ContentRequests,
  DocumentPage,
  DocumentState,
  DocumentType,
  DocumentValue,
  HttpClient,
  LoggedOperation,
  LogPage,
  Mutation,
  Operation,
  Pulled,
  RefusedRequest,
  RefusedRequests,
  RichTextFormat,
  RichTextValue,
  View,
} from './types.ts'
