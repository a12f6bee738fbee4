/**
 * A hook of module resolution: all editors use the same copy of ProseMirror, or its classes would not know each other's
 * objects.
 */
export const resolve = (specifier, context, next) =>
  next(specifier, specifier.startsWith('prosemirror-') ? { ...context, parentURL: import.meta.url } : context)
