/** Serves `features()` and `linkedData()` fields in their standard formats. The libraries are loaded on demand. */
import type { Feature } from '../../feature.ts'
import { addFormatRoutes } from './routes.ts'

export const formatsFeature: Feature = {
  attach: () => undefined,
  http: () => ({ routes: addFormatRoutes }),
}
