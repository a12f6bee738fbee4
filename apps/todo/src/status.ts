import type { DocStatus, OpenDoc } from '@joinery/client'

interface Summary {
  readonly kind: 'good' | 'busy' | 'off' | 'bad'
  readonly text: string
}

/** Says in a few words whether the changes are saved. */
export function summarize(
  { connection, pending, refused }: DocStatus,
  { role }: Pick<OpenDoc['access'], 'role'>,
): Summary {
  if (refused === 0 && role === 'none') return { kind: 'off', text: 'No access' }
  if (refused > 0 || connection === 'refused') return { kind: 'bad', text: 'Action needed' }
  const unsent = pending === 0 ? '' : ` · ${pending} unsent`
  if (connection === 'offline') return { kind: 'off', text: `Offline${unsent}` }
  if (connection === 'connecting') return { kind: 'busy', text: `Connecting${unsent}` }
  return pending > 0 ? { kind: 'busy', text: 'Saving' } : { kind: 'good', text: 'Saved' }
}
