/** Makes and applies changes as records, which avoids parsing them between a document and a connection. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { BareDoc } from './bare-doc.ts'
import type { ChangeRecord } from './change.ts'
import { NO_NOTE } from './change-writer.ts'
import type { ApplyOptions, ApplyResult, ChangeOptions } from './doc-types.ts'
import type { FieldSpecs, Fields } from './schema.ts'

/** Like `doc.change`, but returns a record for `applyRecords` or `ShortBundleWriter`. */
export function recordChange<S extends FieldSpecs, J extends JsonValue>(
  doc: BareDoc<S, J>,
  mutate: (root: Fields<S>) => unknown,
  options: ChangeOptions = NO_NOTE,
): ChangeRecord | undefined {
  return doc[$.transact](mutate, options)
}

/** Applies records atomically, like a bundle of their changes. Throws like `doc.apply`. */
export function applyRecords<S extends FieldSpecs, J extends JsonValue>(
  doc: BareDoc<S, J>,
  records: readonly ChangeRecord[],
  options?: ApplyOptions,
): ApplyResult {
  return doc[$.replica].apply(records, options)
}
