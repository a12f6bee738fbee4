/**
 * The peers, one file each, loaded by the process that measures them and by no other.
 *
 * A peer exports `peer`:
 *   name, version     as reported
 *   runs              'js' or 'wasm'
 *   history           'dropped': the encoded form has no deleted text; 'kept': it has the whole history
 *   compresses        whether the encoded form is compressed
 *   kinds             what it can replicate: 'text', 'list', 'map', 'set', 'counter', 'register'
 *   objects           whether the values of a map may be objects
 *   open(kind, index, id)     an empty replica, the same document for every index; `id` names another one
 *   load(kind, bytes, index)
 *   connect(from, to) where updates have another form on a connection that keeps the order:
 *   `{ send(mutate), receive(message) }`
 *   mergesUpdates     whether states cannot be merged, so that updates must be
 *   stores            false where the stored form is not measured
 *   wasm              its WebAssembly files, which a bundler does not count
 *   weights           sources of minimal imports, by what is imported: `core` is what documents need
 *
 * A replica has
 *   change(mutate)    one transaction; answers its update
 *   apply(update), applyAll(updates)
 *   subscribe(listener)   optional: calls it for local and remote changes
 *   encode()          the whole document, for `load`
 *   archive()         for `load`, where what `encode()` gives cannot be merged with what others wrote meanwhile
 *   whole()           what `merge` takes from another replica; by default `encode()`
 *   merge(message)    joins a whole document; by default `apply`
 *   free()            where memory is not collected
 * and by kind, inside `change`
 *   text      insert(position, string), remove(position, count), read()
 *   list      insertValues(index, values), values()
 *   map       set(key, value), get(key), size()
 *   set       add(value), has(value), size()
 *   counter   increment(), count()
 *   register  write(value), value()
 */
const files = {
  joinery: () => import('./joinery.mjs'),
  before: () => import('./before.mjs'),
  yjs: () => import('./yjs.mjs'),
  'yjs-v2': () => import('./yjs-v2.mjs'),
  'json-joy': () => import('./json-joy.mjs'),
  loro: () => import('./loro.mjs'),
  automerge: () => import('./automerge.mjs'),
  ywasm: () => import('./ywasm.mjs'),
  'diamond-types': () => import('./diamond-types.mjs'),
  'list-positions': () => import('./list-positions.mjs'),
  tinybase: () => import('./tinybase.mjs'),
  'delta-crdts': () => import('./delta-crdts.mjs'),
}

/** Ours, and the one that is best in most rows. */
const QUICK = ['joinery', 'json-joy']

/** Engines asked for in `JOINERY_BENCH_PEERS`, ours first; without it all, or a few in a quick run. */
export function wantedPeers({ quick }) {
  const wanted = process.env.JOINERY_BENCH_PEERS?.split(',') ?? (quick ? QUICK : Object.keys(files))
  for (const name of wanted) if (files[name] === undefined) throw new Error(`no engine ${name}`)
  const hasBefore = process.env.JOINERY_BENCH_CORE !== undefined
  return Object.keys(files).filter((name) => (name === 'before' ? hasBefore : wanted.includes(name)))
}

export async function loadPeer(name) {
  return (await files[name]()).peer
}
