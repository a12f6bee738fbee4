/** Reports the data that is missing from a backup of a damaged store. */
import { documentsAmong, type ImportGuard, type LeftOut, unnamedMarksOf } from '@joinery/server/internal'
import type { Output } from '../output.ts'
import { printable } from '../printable.ts'
import { describeRecord } from './damage.ts'

export function printLeftOut(stderr: Output, { records, store }: Pick<LeftOut, 'records' | 'store'>): void {
  if (store !== undefined) stderr.write(`${printable(`Data may be missing, because ${store}.`)}\n`)
  for (const record of records) stderr.write(`${printable(`Left out the damaged ${describeRecord(record)}.`)}\n`)
}

const CLOSED_BECAUSE = {
  remains: 'the store may have later versions or files of it',
  unnamed: 'it may be one that a backup left out without its name (joinery forget-left-out ends this)',
}

/** Prints the documents that an import closed, or whose versions and files it skipped, as grants may be stale. */
export function printGuarded(stderr: Output, { closed, withheld }: ImportGuard): void {
  const print = (text: string) => stderr.write(`${printable(text)}\n`)
  for (const { key, reason } of closed) {
    print(
      `The ${describeRecord({ type: 'head', ...key })} is closed to everybody, because ${CLOSED_BECAUSE[reason]}. Name its owner with joinery access reopen.`,
    )
  }
  for (const key of withheld) {
    print(
      `Warning: kept versions and files of the ${describeRecord({ type: 'head', ...key })} are left out, because they may be later than its grants in the store. To get them, restore the later backup, then import from the earlier one.`,
    )
  }
}

/** Returns advice on recovering the documents and settings that an incomplete backup omitted or replaced. */
export function leftOutAdvice(leftOut: LeftOut): string {
  const { store, records, closedTenants, hasNoKeys, isSignedOut, outdatedRules = {}, outdatedKeys = 0 } = leftOut
  const tenants = closedTenants.map((tenant) => printable(JSON.stringify(tenant))).join(', ')
  const lines = [
    'All other data is restored. Devices bring back the documents they have, or import them from an earlier backup.',
    documentsAmong(records).length > 0 &&
      'A document that was left out comes back closed to everybody, even if it had been deleted: delete it again, or name its owner with joinery access reopen.',
    unnamedMarksOf(leftOut).length > 0 &&
      'Names of documents may be lost, so every missing document that may be one of them comes back closed, until you run joinery forget-left-out.',
    tenants !== '' &&
      `Rules may be lost, so these tenants have an empty list of rules: ${tenants}. Set their rules again before people connect.`,
    ...Object.entries(outdatedRules).map(([tenant, rules]) =>
      printable(
        `The rules of ${JSON.stringify(tenant)} may be outdated, so its list is empty. Check these and set them again: ${rules}`,
      ),
    ),
    outdatedKeys > 0 && 'The revocation of a key may be lost, so all API keys are revoked. Run joinery keys create.',
    hasNoKeys && 'No API key is left, and the server requires one. Run joinery keys create.',
    isSignedOut && 'Sign-outs may be lost, so all tokens issued before the backup are revoked.',
    records.some(({ type, id }) => type === 'value' && /^(key|limits)\//.test(id)) &&
      'Create the keys and set the limits that are named above again.',
    store !== undefined &&
      'Any write may be among the lost ones, also one that took access away or deleted a document. Compare roles and deletions with the audit log.',
  ]
  return lines.filter((line) => line !== false).join('\n')
}
