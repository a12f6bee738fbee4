/** Re-exports the HTTP client's directory-backed queue. */
export * from '@joinery/http-client/file-queue'
