import type { Packed } from '../src/index.ts'

/** The entry `i`, whose field `v` is a `u` with a combining diaeresis, as 0.4.0 packed it. */
export const formerlyPacked: Packed = {
  numbers: Uint8Array.fromBase64(
    'AgAAAO9/W84IAAAAAQAAAAIAAAAAAQAAAQAAAAEAAAAAAAAAAQAAAAIAAAAAAQAAAQAAAAEAAAABAAAAAQAAAAEAAAABAAAAAQAAAAIAAAAAAwAAAQAAAAAAAAABAAAAAAAAAAEAAAADAAAAAAEDAAEAAAADAAAAAAAAAAEAAAAAAAAAAQAAAAIAAAAAAQAAAQAAAAIAAAABAQAA',
  ),
  texts: "iv'u\u0308iu\u0308",
}
