/** Internal exports for the other Joinery packages. This entry point is not published. */

export { type Budget, spend, spendOnJson, withBudget } from './budget.ts'
export { migrationReplica, RESTORE_AUTHOR, SEED_REPLICA, SUCCESSOR_MARK, unnamed } from './causality/reserved-actors.ts'
export { includes } from './causality/version-vector.ts'
export { canonicalJson } from './codec/canonical-json.ts'
export { checksum32 } from './codec/checksum.ts'
export { type Difference, difference, isSameJson } from './codec/difference.ts'
export { fnv1a } from './codec/fnv.ts'
export { isArray, isObject, type JsonObject } from './codec/json-shapes.ts'
export { formatPath } from './codec/located.ts'
export { readUint32, writeUint32 } from './codec/numbers.ts'
export { decodeText } from './codec/text-file.ts'
export { truncate } from './codec/truncate.ts'
export { isWellFormed } from './codec/utf8.ts'
export { canonicalText } from './codec/value-key.ts'
export { insertTyped } from './containers/text.ts'
export { storedParts, type Unsent } from './conversion/batches.ts'
export { closingReplica, closureBy } from './conversion/closed-fields.ts'
export { hasOwnEdits, isMigratedFurther, needsConversion } from './conversion/divergence.ts'
export { schemaFor } from './conversion/known-schemas.ts'
export { ANY_LEVEL, atLevel, levelOf, schemaLevel, withLevel } from './conversion/levels.ts'
export { isClosed, isOutdated } from './conversion/outdated.ts'
export {
  BareDoc,
  diffOf,
  docAt,
  historyParts,
  isReadyFor,
  loadBareDoc,
  partsAt,
  reachOf,
  readableSnapshot,
  resumeDoc,
  showsOnlySeed,
  wholeParts,
} from './document/bare-doc.ts'
export { unbundled } from './document/bundle.ts'
export { isChange } from './document/change.ts'
export { writtenFields } from './document/change-fields.ts'
export { countEntries } from './document/count-entries.ts'
export { fieldHash } from './document/field-hash.ts'
export { fieldsOfRoot } from './document/find.ts'
export { convertedIndex, isConvertedIn } from './document/json/convert.ts'
export { sawAllInsertions, sawElement, sawValue } from './document/json/seen.ts'
export { below, type Found, fits, isList, isMap, jsonOf } from './document/json/values.ts'
export { replaceMember, withTextWriter } from './document/json/write.ts'
export { latestMicrosOf } from './document/latest-time.ts'
export { leaveOutFields } from './document/leave-out.ts'
export { type MapWrites, mapWritesIn } from './document/map-writes.ts'
export { hasAuthor, hasMigration, incarnationSuffix, joinSuffixes } from './document/migration-marks.ts'
export {
  type Converter,
  type Migrating,
  type MigrationClient,
  type MigrationFailure,
  type MigrationPlan,
  type MigrationRun,
  planOf,
  typesOfMigrations,
} from './document/migration-plan.ts'
export { containerSpec } from './document/registry.ts'
export { deferRepairs, hasUnknownTypes, lateWritesIn, needsRepair, repair } from './document/repair.ts'
export { type Joining, type Reseeded, type Reseeding, reseederOf } from './document/reseeder.ts'
export { rewriteChange } from './document/restamp.ts'
export { recordSpec, standInSchema } from './document/schema.ts'
export { isSnapshot, reservedIn } from './document/snapshot.ts'
export { standAloneField } from './document/stand-alone.ts'
export { dropLog, heldBlocks, trimLog } from './document/trim-log.ts'
export { type GestureUndoManager, undoManagerOf } from './document/undo-manager.ts'
export {
  childOf,
  containersIn,
  deletedNodesIn,
  fieldsOf,
  hidesRemoved,
  isEditedElsewhereAfter,
  isUnwritten,
  keepPresent,
  keepsRemoved,
  lastEditTime,
  migratedTag,
  partsOf,
  placeOf,
  removedValuesIn,
  tagOf,
  tagsOfValue,
  textPathOf,
  unwrite,
} from './engine-access.ts'
export { shortMessage } from './errors.ts'
export { siftDown, siftUp } from './heap.ts'
export { fieldTypesOf } from './json-schema/field-types.ts'
export { migratingOf, type NextMigration } from './json-schema/next-migration.ts'
export { unrecorded } from './kernel/container.ts'
export { FORMAT, KIND_BUNDLE } from './kernel/frame.ts'
export { idRuns as idRunsOf } from './kernel/lists/id-runs.ts'
export { matchElements, type Origin } from './kernel/lists/match-elements.ts'
export { arrangeElements } from './kernel/lists/write-elements.ts'
export { FALLBACK } from './kernel/registers/writes.ts'
export type { VoidEdit } from './kernel/repairs.ts'
export { anchoringIn } from './kernel/spec.ts'
export { dotCounterMax } from './limits.ts'
export { batches, firstWhere, pushTo } from './lists.ts'
export { type PlainValues, plainMap } from './map/plain-map.ts'
export { inTurns } from './migrations/forwarding/in-turns.ts'
export { listName, watchCopies } from './migrations/forwarding/watch.ts'
export type { KnownField } from './mistakes.ts'
export { explain } from './platform/platform.ts'
export { usesCollections, usesMigrations, usesSeeds } from './platform/uses.ts'
export { isPlain } from './reads/is-plain.ts'
export { lastWriterOf } from './reads/last-writer.ts'
export { type Readable, type Selection, SelectorReader, trackedReader } from './reads/readers.ts'
export {
  hasCopy,
  markReinstated,
  presentIndices,
  reassign,
  reinstate,
  reinstateKey,
  reinstateList,
  reinstateRegister,
} from './reinstate.ts'
export { type SeededHistory, seededHistories } from './reseed/histories.ts'
export { expire, isExpiry, nextExpiryMs, purgeLimits } from './revocable/expiry.ts'
export { purgeAll } from './revocable/purge.ts'
export type { MatchedWrite } from './rich/block-writer.ts'
export { EMPTY_CONTAINER, fromUnits, isSameHead, sliceRuns, toUnits, unitsOf } from './rich/blocks.ts'
export { documentAttributeKey } from './rich/containers.ts'
export { Joins, restoreMarker } from './rich/joins.ts'
export type { BlockMatch } from './rich/plan.ts'
export { resolveRestored } from './rich/restored-cursor.ts'
export { isInDeletedBlock, reviveBlock } from './rich/revive.ts'
export { hasOnlySeed } from './rich/seeded.ts'
export { type CopiedPart, copySuggestions, offsetsOf, pasteSuggestions } from './rich/suggest/copied.ts'
export type { Cut } from './rich/suggest/types.ts'
export { editTables } from './rich/tables/edit.ts'
export { settleTables } from './rich/tables/settle.ts'
export { arrangedView, type BlockView } from './rich/tables/view.ts'
export { fromTree, headOfNode, inlineNodeOf, nodeOfHead } from './rich/tree.ts'
export { writeBlocks } from './rich/write.ts'
export { keepParent, pinPlaces } from './tree/rearrange.ts'
