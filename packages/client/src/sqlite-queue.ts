/** Re-exports the HTTP client's SQLite-backed queue. */
export * from '@joinery/http-client/sqlite-queue'
