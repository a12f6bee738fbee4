/** Several owners contribute to the presence of one client. */
import { caretSender } from '@joinery/core/carets'
import { expect, test, vi } from 'vitest'
import { type PresenceOptions, PresenceState } from '../src/presence/presence-state.ts'

const open = () => new PresenceState({ limits: { presenceBytesMax: 100 } } as PresenceOptions)
const user = { name: 'Ann', color: 'red' }
const place = { anchor: 'a', head: 'b' }

test('each editor removes only what it published', () => {
  const { facade } = open()
  facade.set({ name: 'Ann' })
  const [focused, other] = [caretSender(facade, user), caretSender(facade, user)]
  focused(place)
  other(undefined)
  facade.update({ tool: 'pen' })
  other.close()
  expect(facade.state).toEqual({ ...user, ...place, tool: 'pen' })
  focused.close()
  expect(facade.state).toEqual({ name: 'Ann', tool: 'pen' })
  facade.set(undefined)
  expect(facade.state).toBeUndefined()
})

test('the latest part wins, and an oversized one changes nothing', () => {
  const [presence, owner] = [open(), {}]
  presence.set({ x: 1 })
  presence.setPart(owner, { x: 2, y: 2 })
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  presence.setPart(owner, { x: 2, selected: 'y'.repeat(100), y: 2 })
  expect(warn.mock.calls).toEqual([[expect.stringContaining('at most 100 bytes')]])
  warn.mockRestore()
  presence.update({ x: 3 })
  expect(presence.state).toEqual({ x: 3, y: 2 })
  presence.update({ x: undefined })
  expect(presence.state).toEqual({ y: 2 })
})

test('no part outlasts its user', () => {
  const presence = open()
  presence.setPart({}, user)
  presence.changeUser(false)
  presence.update({ x: 1 })
  expect(presence.state).toEqual({ x: 1 })
})

test('set replaces the parts of all owners', () => {
  const presence = open()
  presence.setPart({}, user)
  presence.set({ x: 1 })
  expect(presence.state).toEqual({ x: 1 })
})
