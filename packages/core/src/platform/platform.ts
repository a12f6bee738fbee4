/**
 * What differs in the bundle of a page. This module runs wherever modules load as they are. The manifest's `browser`
 * field gives bundlers `bundled.ts` instead.
 */

export const isBundledPage: boolean = false

/**
 * Marks the text of an error that only a developer can act on. The production build of a page leaves it out, and the
 * error gets a short message instead.
 */
export const explain = (text: string): string | undefined => text
