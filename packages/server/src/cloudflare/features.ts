/** The features of the server in a Durable Object, in the order of `builtInFeatures`. */

import type { DocumentService, DocumentServiceOptions } from '../document-service.ts'
import type { Feature } from '../feature.ts'
import { deliveryFeature } from '../features/delivery/feature.ts'
import { encryptionFeature } from '../features/encryption/feature.ts'
import { filesFeature } from '../features/files/feature.ts'
import { historyFeature } from '../features/history/feature.ts'
import { listsFeature } from '../features/lists/feature.ts'
import { quotasFeature } from '../features/quotas/feature.ts'
import { sharingFeature } from '../features/sharing/feature.ts'
import { signallingFeature } from '../features/signalling/feature.ts'
import { webhooksFeature } from '../features/webhooks/feature.ts'
import { recoveryFeature } from '../recovery/feature.ts'

type ObjectFeature = Feature<DocumentServiceOptions, Partial<DocumentService>>

export const objectFeatures: readonly ObjectFeature[] = [
  historyFeature,
  recoveryFeature,
  listsFeature,
  sharingFeature,
  encryptionFeature,
  filesFeature,
  webhooksFeature,
  quotasFeature,
  signallingFeature,
  deliveryFeature,
]
