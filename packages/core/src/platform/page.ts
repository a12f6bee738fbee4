declare const process: { readonly env: { readonly NODE_ENV?: string } }

export const isBundledPage: boolean = true

/** A minifier finds this function empty in production, and drops its calls with their arguments. */
export function explain(text: string): string | undefined {
  try {
    if (process.env.NODE_ENV !== 'production') return text
  } catch {
    // The bundler has not replaced the variable.
    return text
  }
  return undefined
}
