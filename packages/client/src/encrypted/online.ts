/** The code that opening and editing a document do not need, as one module that is fetched once a client is online. */
import { carrierMigration, unsentContent } from './document/migrate.ts'
import { Pruner } from './document/pruner.ts'
import { decryptHistory, decryptVersion } from './history/read-history.ts'
import { lookUp } from './identity/contacts.ts'
import { approveDevice, createRecoveryCode, recover, removeDevice, requestApproval } from './identity/devices.ts'
import { signOut } from './identity/sign-out.ts'
import { listFinder } from './lists/list-finder.ts'
import { renewKeys } from './members/renewal.ts'
import { Sharing } from './members/sharing.ts'
import { followStore } from './restore/stored-documents.ts'

export {
  approveDevice,
  carrierMigration,
  createRecoveryCode,
  decryptHistory,
  decryptVersion,
  followStore,
  listFinder,
  lookUp,
  Pruner,
  recover,
  removeDevice,
  renewKeys,
  requestApproval,
  Sharing,
  signOut,
  unsentContent,
}
