/** Guards against lost edits, each removed in one place. The corpus has a history with the name of each. */
export interface PlantedBug {
  readonly file: string
  /** Occurs exactly once. */
  readonly find: string
  readonly replace: string
}

const client = 'packages/client/src'

export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  'edit-ends-with-its-page': {
    file: `${client}/browser/local-write-ahead.ts`,
    find: 'texts.setItem(of(tenant, id) + nameOf(own), toBase64(own.bytes))',
    replace: '',
  },
  'failed-write-had-taken-effect': {
    file: `${client}/local/stored-document.ts`,
    find: 'if (this.isUnsure) {',
    replace: 'if (false) {',
  },
  'actor-is-reused-after-a-power-cut': {
    file: `${client}/local/stored-document.ts`,
    find: 'this.isAhead ? { ...record, epoch: AHEAD_EPOCH } : record',
    replace: 'record',
  },
  'left-behind-edits-wait-for-others': {
    file: `${client}/local/load.ts`,
    find: ' || mayBeUnfinished(found.actor, leftBehind)',
    replace: '',
  },
  'leader-ends-with-unstored-updates': {
    file: `${client}/local/take-over.ts`,
    find: 'lacking.length === 0 ? [] : [encodeBundle(lacking)]',
    replace: '[]',
  },
  'restored-server-lacks-changes': {
    file: 'packages/sync/src/session/client/remote-document.ts',
    find: 'snapshot === undefined || snapshot.length > recoveryBytesMax',
    replace: 'true',
  },
  'edit-precedes-the-first-sync': {
    file: `${client}/recovery/own-on-top.ts`,
    find: 'forIncarnation(copy.state.pending, there.incarnation).filter(isLacking)',
    replace: '[]',
  },
  'edit-waits-for-a-lost-change': {
    file: `${client}/provisional/deadline.ts`,
    find: 'awaited.isOverdue = true',
    replace: '',
  },
  'edit-misses-a-restored-record': {
    file: 'packages/server/src/format-1/forwarded-edits.ts',
    find: 'loaded?.doc === undefined',
    replace: 'true',
  },
  'snapshot-swallows-pending-edits': {
    file: `${client}/local/log-writer.ts`,
    find: 'isLong && pending.length === 0',
    replace: 'isLong',
  },
  'commit-with-unknown-outcome': {
    file: 'packages/server/src/documents/commit.ts',
    find: "error.code === 'STORE_UNKNOWN'",
    replace: 'false',
  },
  'queued-request-misses-its-target': {
    file: 'packages/server/src/since/branches.ts',
    find: ' || branchOf(entry) === id',
    replace: '',
  },
}
