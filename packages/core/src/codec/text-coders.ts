/** The platform's text coders. `core` is compiled without platform types, so they are declared here. */

interface TextCoders {
  readonly TextDecoder: new (
    label: string,
    options: { fatal?: boolean; ignoreBOM?: boolean },
  ) => { decode(data: Uint8Array | Uint16Array): string }
  readonly TextEncoder: new () => { encodeInto(text: string, into: Uint8Array): { read: number; written: number } }
}

export const platform = globalThis as unknown as TextCoders
