/** Re-exports the HTTP API client, which is a separate package. */
export * from '@joinery/http-client'
