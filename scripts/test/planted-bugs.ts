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
    find: 'texts.setItem(key, change.toBase64())',
    replace: '',
  },
  'late-edit-follows-a-purge': {
    file: `${client}/local/log-writer.ts`,
    find: 'this.#copy.repair()',
    replace: '',
  },
  'failed-write-had-taken-effect': {
    file: `${client}/document/persistence.ts`,
    find: 'this.copy.tabs || this.log.loop.failures > 0',
    replace: 'this.copy.tabs && this.log.loop.failures === 0',
  },
  'left-behind-edits-wait-for-others': {
    file: `${client}/document/merge.ts`,
    find: 'new Set(waiting ? orphans : [])',
    replace: 'new Set()',
  },
  'tab-ends-with-unstored-edits': {
    file: `${client}/tabs/shared-document.ts`,
    find: 'this.#departures += 1',
    replace: '',
  },
  'restored-server-lacks-changes': {
    file: 'packages/sync/src/session/client/remote-document.ts',
    find: 'snapshot === undefined || snapshot.length > recoveryBytesMax',
    replace: 'true',
  },
  'edit-precedes-the-first-sync': {
    file: `${client}/document/subscription.ts`,
    find: 'forIncarnation(this.#copy.state.pending, there.incarnation)',
    replace: '[]',
  },
  'edit-waits-for-a-lost-change': {
    file: `${client}/provisional/late-changes.ts`,
    find: 'if (wait.isOver) resubscribe()',
    replace: 'if (wait.isOver) wait.isOver = false',
  },
  'snapshot-swallows-pending-edits': {
    file: `${client}/local/log-writer.ts`,
    find: ' && state.pending.length === 0',
    replace: '',
  },
  'repair-hides-a-restore': {
    file: 'packages/server/src/recovery/repair.ts',
    find: ', ...how.closed',
    replace: '',
  },
  'unsealed-edit-ends-with-its-page': {
    file: `${client}/encrypted/client-encryption.ts`,
    find: '{ envelopeMsMin: 0 }',
    replace: '{}',
  },
  'removed-member-writes': {
    file: `${client}/encrypted/content/inspect.ts`,
    find: 'membership.mayWrite(sender)',
    replace: 'true',
  },
  'removed-device-writes-beside-kept-edits': {
    file: `${client}/encrypted/keys/membership.ts`,
    find: ' && !this.retired.has(sender.sign)',
    replace: '',
  },
  'lost-copy-is-stashed-unread': {
    file: `${client}/document/reactions.ts`,
    find: 'this.#options.isUnread?.()',
    replace: 'false',
  },
  'removed-member-keeps-the-key': {
    file: `${client}/encrypted/keys/key-log.ts`,
    find: 'keys.get(id)?.sign !== sign || keys.get(id)?.kem !== kem',
    replace: 'keys.has(id) && keys.get(id)?.sign !== sign',
  },
  'removed-device-reads-later-edits': {
    file: `${client}/encrypted/members/identities.ts`,
    find: 'identity && isNewer &&',
    replace: 'false &&',
  },
  'edit-depends-on-a-lost-removal': {
    file: `${client}/encrypted/document/passes.ts`,
    find: 'await this.#bridge.salvage.run()',
    replace: '',
  },
  'two-owners-resolve-one-fork': {
    file: 'packages/server/src/features/encryption/key-log.ts',
    find: 'size <= seen',
    replace: 'true',
  },
  'demoted-owner-resolves-a-fork': {
    file: 'packages/server/src/features/encryption/key-log.ts',
    find: 'size <= seen',
    replace: 'true',
  },
  'parked-envelope-shows-nothing': {
    file: `${client}/encrypted/document/refusals.ts`,
    find: 'edit.value === undefined',
    replace: 'edit.patches.length > 0',
  },
  'left-behind-envelope-shows-nothing': {
    file: `${client}/encrypted/document/refusals.ts`,
    find: 'this.#detached.get(id) ??',
    replace: '',
  },
  'commit-with-unknown-outcome': {
    file: 'packages/server/src/documents/commit.ts',
    find: "error.code === 'STORE_UNKNOWN'",
    replace: 'false',
  },
  'queued-request-misses-its-target': {
    file: 'packages/server/src/content/since/branches.ts',
    find: ' || branchOf(entry) === id',
    replace: '',
  },
  'users-share-a-copy': {
    file: `${client}/connection/device-user.ts`,
    find: 'name === undefined || name === this.#users.first',
    replace: 'true',
  },
  'former-user-stays-subscribed': {
    file: `${client}/document/replica.ts`,
    find: 'changeUser(): void {',
    replace: 'changeUser(): void { return;',
  },
  'two-devices-create-the-document': {
    file: `${client}/refusals/refusal-policy.ts`,
    find: "attempts === 0 ? 'resubscribe' : 'wait'",
    replace: "'begin-again'",
  },
  'edit-outlives-its-document': {
    file: `${client}/document/reactions.ts`,
    find: ', ...stashed.take(refusal)',
    replace: '',
  },
  'restored-server-has-another-document': {
    file: `${client}/document/reactions.ts`,
    find: '!subscription.isSuperseded',
    replace: 'false',
  },
  'restore-loses-a-revocation': {
    file: 'packages/server/src/permissions/rights.ts',
    find: 'mayLackGrants || lacksOwner',
    replace: 'lacksOwner',
  },
  'writer-brings-back-a-missing-document': {
    file: 'packages/server/src/documents/recovery.ts',
    find: 'owns || authors.length === 0',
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
    file: `${client}/encrypted/unconfirmed/stand-ins.ts`,
    find: 'outbox.writeInto(draft, records)',
    replace: '[]',
  },
  'device-repairs-a-damaged-document': {
    file: 'packages/server/src/recovery/device-repairs.ts',
    find: 'hasMore || found.isRefilled',
    replace: 'found.isRefilled',
  },
}
