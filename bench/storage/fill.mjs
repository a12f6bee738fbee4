/** So many copies are stored, so that the pages and files of an empty store hardly count. */
export const COPIES = 40

/** Stores documents that consist of this snapshot, and closes the store. */
export async function fill(store, bytes) {
  for (let i = 0; i < COPIES; i += 1) {
    const key = { tenant: 'bench', id: `${i}` }
    const entries = [{ change: Uint8Array.of(0), attributes: '' }]
    await store.commit({ key, kind: 'begin', expectedVersion: 0, incarnation: 'one', attributes: '', entries })
    await store.compact(key, { version: 1, incarnation: 'one', attributes: '', bytes }, 1)
  }
  await store.close()
}
