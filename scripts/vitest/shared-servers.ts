/** Runs once before the integration and release tests. */
import { sharePostgres } from '../../packages/test-servers/src/shared-postgres.ts'

export const setup = sharePostgres
