/**
 * The recovery of `@joinery/client`, whose rarely used code loads on demand. Bundlers see an `import()` even in unused
 * code, so this one is apart from the requests, which pages with the recovery of `lite` also use.
 */
import type { ClientFeature } from '../client/parts.ts'
import { recoveryWith } from '../recovery/recovery.ts'
import { loadLater } from './load-later.ts'

export const recovery: ClientFeature = /* @__PURE__ */ recoveryWith(() =>
  loadLater(() => import('../recovery/settle.ts')),
)
