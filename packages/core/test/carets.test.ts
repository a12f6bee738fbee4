/** Editors share the presence of a client with the application. */
import { expect, test } from 'vitest'
import { caretSender } from '../src/carets.ts'
import type { JsonValue } from '../src/index.ts'

test('a caret keeps what the application has put into the state', () => {
  const presence = {
    state: { tool: 'pen' } as JsonValue | undefined,
    set(state: JsonValue | undefined) {
      this.state = state
    },
    others: new Map(),
    subscribe: () => () => {},
  }
  const user = { name: 'Ann', color: 'red' }
  const send = caretSender(presence, user)
  send({ anchor: 'a', head: 'b' })
  expect(presence.state).toEqual({ tool: 'pen', ...user, anchor: 'a', head: 'b' })
  send(undefined)
  expect(presence.state).toEqual({ tool: 'pen', ...user })
})
