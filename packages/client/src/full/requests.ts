/** The HTTP requests of the features, as one module that can be loaded on demand. */
import { deleteDocument, readHistory, sendMigration } from '@joinery/http-client/internal/documents'
import { send } from '@joinery/http-client/internal/send'

export { deleteDocument, readHistory, send, sendMigration }
