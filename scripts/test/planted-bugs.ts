/** Guards against lost edits and leaks, each removed in one place. The corpus has a history with the name of each. */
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
    find: 'forIncarnation(copy.state.pending, there.incarnation)',
    replace: '[]',
  },
  'edit-waits-for-a-lost-change': {
    file: `${client}/provisional/late-changes.ts`,
    find: 'wait.isOver = isOver',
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
  'repair-hides-a-restore': {
    file: 'packages/server/src/damage/repair.ts',
    find: ', ...how.closed',
    replace: '',
  },
  'unsealed-edit-ends-with-its-page': {
    file: `${client}/encrypted/client-encryption.ts`,
    find: '{ envelopeMsMin: 0 }',
    replace: '{}',
  },
  'parked-envelope-shows-nothing': {
    file: `${client}/encrypted/document/refusals.ts`,
    find: 'edit.value === undefined',
    replace: 'edit.patches.length > 0',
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
  'users-share-a-copy': {
    file: `${client}/connection/device-user.ts`,
    find: 'person === undefined || person === this.#first',
    replace: 'true',
  },
  'former-user-stays-subscribed': {
    file: `${client}/document/replica.ts`,
    find: 'changeUser(): void {',
    replace: 'changeUser(): void { return;',
  },
  'two-devices-create-the-document': {
    file: `${client}/recovery/refusal-policy.ts`,
    find: "attempts === 0 ? 'resubscribe' : 'wait'",
    replace: "'begin-again'",
  },
  'edit-outlives-its-document': {
    file: `${client}/document/replica.ts`,
    find: ', ...this.#parked.take(refusal)',
    replace: '',
  },
  'restored-server-has-another-document': {
    file: `${client}/document/replica.ts`,
    find: '!this.#subscription.isSuperseded',
    replace: 'false',
  },
  'restore-loses-a-revocation': {
    file: 'packages/server/src/permissions/rights.ts',
    find: 'mayLackGrants || lacksOwner',
    replace: 'lacksOwner',
  },
  'writer-brings-back-a-missing-document': {
    file: 'packages/server/src/documents/recovery.ts',
    find: 'owns ?? isOnlyAuthor',
    replace: 'true',
  },
  'restored-server-lacks-a-file': {
    file: `${client}/files/send-again.ts`,
    find: 'file.storeId !== storeId',
    replace: 'false',
  },
  'document-leaves-a-full-list': {
    file: 'packages/server/src/features/lists/live-list.ts',
    find: ' && !this.#told.has(id)',
    replace: '',
  },
  'sealed-edit-follows-a-lost-change': {
    file: `${client}/encrypted/unconfirmed/reseal.ts`,
    find: 'outbox.writeInto(loss.target, records)',
    replace: '[]',
  },
  'device-repairs-a-damaged-document': {
    file: 'packages/server/src/damage/damaged-documents.ts',
    find: 'hasMore || found.isRefilled',
    replace: 'found.isRefilled',
  },
}
