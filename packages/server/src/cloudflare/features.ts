/** The features of the server in a Durable Object, in the order of `builtInFeatures`. */

import type { DocumentService, DocumentServiceOptions } from '../document-service.ts'
import type { Feature } from '../feature.ts'
import { deliveryFeature } from '../features/delivery/feature.ts'
import { bodySizeFeature } from '../features/document-size/feature.ts'
import { encryptionFeature } from '../features/encryption/feature.ts'
import { filesFeature } from '../features/files/feature.ts'
import { historyFeature } from '../features/history/feature.ts'
import { listsFeature } from '../features/lists/feature.ts'
import { quotasFeature } from '../features/quotas/feature.ts'
import { sharingFeature } from '../features/sharing/feature.ts'
import { signallingFeature } from '../features/signalling/feature.ts'
import { webhooksFeature } from '../features/webhooks/feature.ts'
import { recoveryFeature } from '../recovery/feature.ts'
import { absentRoute } from './responses.ts'

type ObjectFeature = Feature<DocumentServiceOptions, Partial<DocumentService>>

const refuse = (detail: string) => (): never => {
  throw absentRoute(detail)
}

/** Explains the routes that `joinery serve` has and this object lacks. */
const absentRoutes: ObjectFeature = {
  attach: () => undefined,
  http: ({ files }) => ({
    routes({ app }) {
      const paths = ['/v1/docs/:id/geojson', '/v1/docs/:id/jsonld']
      app.on('GET', paths, refuse('GeoJSON and JSON-LD over HTTP are not available on Cloudflare: use a client'))
      if (!files) app.all('/v1/docs/:id/files/*', refuse('files are disabled: pass an R2 bucket as `files`'))
    },
  }),
}

/** The early relay is absent, because Cloudflare holds back all output until writes are durable. */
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
  bodySizeFeature,
  absentRoutes,
]
