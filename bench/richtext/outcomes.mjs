/** What two people end with who edit a text at the same time, in each library. */
import { peers } from './peers/index.mjs'
import { show } from './show.mjs'

/** Some bindings write when they receive, so one exchange is not enough. */
const EXCHANGES = 3

async function exchange(replicas) {
  for (let i = 0; i < EXCHANGES; i += 1) {
    const versions = replicas.map((each) => each.version())
    const changes = replicas.map((each, at) => each.changesSince(versions[1 - at]))
    for (const [at, each] of replicas.entries()) if (changes[1 - at]) each.apply(changes[1 - at])
    await settled(replicas)
  }
}

async function settled(replicas) {
  for (const { editor } of replicas) await editor.settled()
}

/** Answers what both editors show. @param ids of the first and the second person */
async function play(peer, { begin, prepare, one, other, undo }, ids) {
  const stored = peer.store(begin)
  const replicas = ids.map((id) => peer.open(stored, id))
  await settled(replicas)
  if (prepare) {
    prepare(replicas[0].editor)
    await exchange(replicas)
  }
  one(replicas[0].editor)
  if (undo) await exchange(replicas)
  other(replicas[1].editor)
  await settled(replicas)
  if (undo) {
    await exchange(replicas)
    replicas[0].undo()
    await settled(replicas)
  }
  await exchange(replicas)
  for (const { editor } of replicas) editor.destroy()
  return replicas.map(({ editor }) => show(editor.state.doc))
}

/**
 * `{ shown, isMeant, isNoisy }`. Errors that a binding throws in a later turn count, too; those that it only prints
 * make the outcome noisy.
 */
async function outcome(peer, each, ids) {
  const errors = []
  const note = (error) => errors.push(error)
  const print = console.error
  let isNoisy = false
  console.error = () => {
    isNoisy = true
  }
  process.on('uncaughtException', note)
  try {
    const [shown, same] = await play(peer, each, ids)
    if (errors.length > 0) throw errors[0]
    if (shown !== same) return { shown: `differ: ${shown} / ${same}`, isMeant: false, isNoisy }
    return { shown, isMeant: each.meant.includes(shown), isNoisy }
  } catch (error) {
    return { shown: `throws: ${String(error?.message ?? error).split('\n')[0]}`, isMeant: false, isNoisy }
  } finally {
    process.off('uncaughtException', note)
    console.error = print
  }
}

/** Whether a library can do a case at all: not all have tables, colours or undo. */
function isPossible({ schema, canUndo }, { begin, mark, undo = false }) {
  const isKnown = ({ type, content = [] }) => schema.nodes[type] !== undefined && content.every(isKnown)
  return isKnown(begin) && (mark === undefined || schema.marks[mark] !== undefined) && (canUndo || !undo)
}

/** By case, and in it by library: the outcomes in both orders of ids, or undefined. */
export async function outcomes(cases, names) {
  const all = []
  for (const each of cases) {
    const results = {}
    for (const name of names) {
      const peer = peers[name]
      if (!isPossible(peer, each)) continue
      const both = [await outcome(peer, each, [11, 12]), await outcome(peer, each, [12, 11])]
      results[name] = both[0].shown === both[1].shown ? [both[0]] : both
    }
    all.push({ ...each, begin: show(peers.joinery.schema.nodeFromJSON(each.begin)), results })
  }
  return all
}
