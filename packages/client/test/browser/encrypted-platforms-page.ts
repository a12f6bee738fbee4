/** Exposes the checks of the platform's cipher, signatures and base64 decoder. */
import { base64Faults, cipherFaults, signatureFaults } from '../encrypted/platforms.ts'

export const faults = async (): Promise<string[]> => [
  ...base64Faults(),
  ...(await cipherFaults()),
  ...(await signatureFaults()),
]

Object.assign(globalThis, { faults })
