/** The code that sends HTTP requests, migrations included, as one module that is loaded on demand. */
import { deleteDocument, readHistory, sendMigration } from '@joinery/http-client/internal/documents'
import { send } from '@joinery/http-client/internal/send'

import { Migrator } from '../migrations/migrator.ts'

export { deleteDocument, Migrator, readHistory, send, sendMigration }
