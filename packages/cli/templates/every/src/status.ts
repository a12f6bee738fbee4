import type { DocStatus } from 'joinery/client'

/** Describes whether the edits have reached the server. */
export function describeStatus({ connection, pending, refused, lastError }: DocStatus): string {
  if (connection === 'refused' && lastError?.code === 'CLIENT_OFFLINE') return 'Loading failed. Reload the page.'
  if (connection === 'refused') return lastError?.message ?? 'Not accepted by the server'
  if (refused > 0) return `${refused} refused by the server`
  if (connection === 'live' && lastError) return `${pending > 0 ? 'Not saved' : 'Error'}: ${lastError.message}`
  if (connection === 'live') return pending === 0 ? 'Saved' : 'Saving'
  const state = connection === 'connecting' ? 'Connecting' : 'Offline'
  return pending === 0 ? state : `${state}, ${pending} unsent`
}
