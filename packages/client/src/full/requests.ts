/** The HTTP requests of the features, as one module that can be loaded on demand. */
import { deleteDocument, migrateDocument, readHistory } from '@joinery/http-client/document-requests'
import { send } from '@joinery/http-client/internal/send'

export { deleteDocument, migrateDocument, readHistory, send }
