/** The code that is of no use without a connection, as one module that is loaded on demand. */
import { carrierMigration, envelopeMigration } from './document/migrate.ts'
import { decryptHistory, decryptVersion } from './history/read-history.ts'
import { approveDevice, createRecoveryCode, recover, removeDevice, requestApproval } from './identity/devices.ts'
import { signOut } from './identity/sign-out.ts'
import { Sharing } from './members/sharing.ts'

export {
  approveDevice,
  carrierMigration,
  createRecoveryCode,
  decryptHistory,
  decryptVersion,
  envelopeMigration,
  recover,
  removeDevice,
  requestApproval,
  Sharing,
  signOut,
}
