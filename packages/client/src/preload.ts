/**
 * Reads a document for rendering on a server. In React, pass the result to `usePreloadedDoc`.
 *
 *     const plan = await preloadDocument('plan', { url, tenant, auth: tokenOfVisitor })
 */
export { type PreloadedDocument, type PreloadOptions, preloadDocument } from './preload/preload-document.ts'
