/** Exposes the checks of the platform's signatures and base64 decoder. */
import { base64Faults, signatureFaults } from '../encrypted/platforms.ts'

export const faults = async (): Promise<string[]> => [...base64Faults(), ...(await signatureFaults())]

Object.assign(globalThis, { faults })
