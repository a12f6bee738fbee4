/** Compares lists and texts with a naive model: a value shows unless a known deletion of it has not been cancelled. */
import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { defineSchema, list, type Patch, Rga, type Text, text } from '../../src/index.ts'
import { team, transfers, type User } from './users.ts'

const schema = defineSchema({ text: text(), list: list<string>() })

type Deletion = { readonly deletes: readonly string[] }
type Event = { readonly inserts: readonly string[] } | Deletion | { readonly cancels: Deletion }

function shownBy(events: ReadonlySet<Event>): string[] {
  const all = [...events]
  const isCancelled = (event: Event) => all.some((other) => 'cancels' in other && other.cancels === event)
  const deleted = all.flatMap((event) => ('deletes' in event && !isCancelled(event) ? event.deletes : []))
  return all.flatMap((event) => ('inserts' in event ? event.inserts : [])).filter((value) => !deleted.includes(value))
}

class Player {
  readonly user: User<typeof schema.fields>
  readonly events = new Set<Event>()
  readonly deletions: Deletion[] = []
  /** The content according to the patches. */
  readonly mirror: string[] = []

  constructor(user: Player['user']) {
    this.user = user
    this.watch()
  }

  watch(): void {
    this.user.doc.subscribe(({ patches }) => {
      for (const patch of patches) this.#apply(patch)
    })
  }

  #apply(patch: Patch): void {
    if (patch.type === 'insert') this.mirror.splice(patch.index, 0, ...(patch.value as string[]))
    if (patch.type === 'delete') this.mirror.splice(patch.index, patch.count)
  }
}

function play(field: 'text' | 'list', seed: number): void {
  const { below } = seededRandom(seed)
  const { users, sync } = team(schema, () => {})
  const players = users.map((user) => new Player(user))
  const ids = new Map<string, string>()
  const insert = ({ user, events }: Player, at: Text | Rga<string, string>) => {
    const inserts = Array.from({ length: 1 + below(6) }, (_, i) => String.fromCharCode(0x4e00 + ids.size + i))
    const index = below(at.length + 1)
    user.doc.change(() => (at instanceof Rga ? at.insertAll(index, inserts) : at.insert(index, inserts.join(''))), {
      undo: false,
    })
    for (const [i, value] of inserts.entries()) ids.set(value, at.idAt(index + i))
    events.add({ inserts })
  }
  const remove: typeof insert = ({ user, events, deletions, mirror }, at) => {
    const index = below(at.length)
    const deletion = { deletes: mirror.slice(index, index + 1 + below(8)) }
    if (user.edit(() => at.delete(index, deletion.deletes.length))) deletions.push(deletion)
    events.add(deletion)
  }
  const undo = ({ user, events, deletions }: Player) => {
    user.undo()
    for (const cancels of deletions.splice(-1)) events.add({ cancels })
  }
  const move: typeof insert = ({ user }, at) =>
    at instanceof Rga &&
    at.length > 0 &&
    user.doc.change(() => at.move(below(at.length), below(at.length)), { undo: false })
  const receive = ({ user, events }: Player) => {
    const other = players[below(3)] as Player
    user.receive(other.user, transfers[below(2)])
    for (const event of other.events) events.add(event)
  }
  const restart = (player: Player) => [player.user.restart(), player.watch()]
  const actions = [insert, remove, remove, undo, undo, move, receive, receive, receive, restart]
  for (let step = 0; step < 80; step += 1) {
    const player = players[below(3)] as Player
    actions[below(actions.length)]?.(player, player.user.doc.root[field])
    const at = player.user.doc.root[field]
    expect([...at.toJSON()], `seed ${seed}`).toEqual(player.mirror)
    expect(player.mirror.toSorted(), `seed ${seed}`).toEqual(shownBy(player.events).sort())
    // Reading the ids decodes a loaded text, which the next action should sometimes do.
    if (below(2) === 0) expect(at.ids()).toEqual(player.mirror.map((value) => ids.get(value)))
  }
  sync()
}

test.each(['text', 'list'] as const)('a %s shows what the model does, under the first ids', (field) => {
  for (let run = 0; run < historyRuns; run += 1) play(field, historySeed + run)
})
