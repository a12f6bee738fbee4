import type { PlacementEvent } from './types.ts'

/** Returns the log level, fields and message for a placement event. */
export function logLineOf(event: PlacementEvent): ['info' | 'warn', object, string] {
  const { type: _, ...fields } = event
  switch (event.type) {
    case 'changed':
      return ['info', fields, 'placement updated']
    case 'handing-over':
      return ['info', fields, 'handing over documents']
    case 'handed-over':
      if (event.residue === undefined) return ['info', fields, 'handover finished']
      return ['warn', fields, 'handover finished, but data may remain in the store']
    case 'copies':
      if (event.underReplicated === 0) return ['info', fields, 'all shards have enough running owners']
      return ['warn', fields, 'shards have too few copies']
  }
}
