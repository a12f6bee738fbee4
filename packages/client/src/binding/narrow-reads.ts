import { trackWith } from './readers.ts'

/** Loads per-record dependency tracking. Until then, selectors depend on whole root fields. */
export async function narrowReads(): Promise<void> {
  try {
    trackWith((await import('@joinery/core/internal/narrow-reads')).byRecord)
  } catch {
    // Ignore import errors: selectors stay correct but run more often. The next document retries the import.
  }
}
