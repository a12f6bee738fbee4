/** The modules of Node.js, looked up instead of imported, so that the same code loads in browsers. */

interface Decipher {
  setAAD(data: Uint8Array): void
  setAuthTag(tag: Uint8Array): void
  update(data: Uint8Array): Uint8Array
  final(): void
}

export interface NodeCrypto {
  getCiphers(): string[]
  createDecipheriv(name: string, key: Uint8Array, iv: Uint8Array, options: { authTagLength: number }): Decipher
}

interface Modules {
  'node:buffer': { Buffer: { from(memory: ArrayBuffer): { write(text: string, encoding: string): number } } }
  'node:crypto': NodeCrypto
}

export function nodeModule<Name extends keyof Modules>(name: Name): Modules[Name] | undefined {
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } }
  return process?.getBuiltinModule?.(name) as Modules[Name] | undefined
}
