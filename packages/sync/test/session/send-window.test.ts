import { actorId, replicaId } from '@joinery/core'
import { expect, test } from 'vitest'
import { type PendingChange, SendWindow } from '../../src/session/client/send-window.ts'

const actor = actorId(replicaId('anna'), new Uint8Array(12))

test('a server that answers later than it did is given one batch at a time, which holds what was changed meanwhile', () => {
  const sending = new SendWindow()
  let pending: PendingChange[] = []
  let made = 0
  let nowMs = 1_000
  const edit = (): void => {
    made += 1
    pending.push({ bytes: new Uint8Array(10), actor, last: made, state: 'written' })
  }
  /** Sends each of so many edits as soon as it may go. Answers the batches. */
  const send = (edits: number): number[] => {
    const sent: number[] = []
    for (let i = 0; i < edits; i += 1) {
      edit()
      const batch = sending.next(pending, 1_000, nowMs)
      if (batch !== undefined) sent.push(batch.number)
    }
    return sent
  }
  const answer = (batch: number, afterMs: number): number => {
    nowMs += afterMs
    const stored = sending.acknowledged(batch, nowMs)
    pending = pending.filter((change) => !stored.includes(change))
    return stored.length
  }

  expect(send(6)).toEqual([1, 2, 3, 4])
  expect(answer(4, 10)).toBe(4)
  // What had gathered goes with the next, which is answered at twice the best time and 30 ms, and not a moment later.
  expect(send(1)).toEqual([5])
  expect(answer(5, 50)).toBe(3)
  expect(send(5)).toEqual([6, 7, 8, 9])
  expect(answer(9, 51)).toBe(4)
  expect(send(5)).toEqual([10])
  expect(answer(10, 20)).toBe(2)
  expect(send(5)).toEqual([11, 12, 13, 14])
  // A clock that was set back says nothing.
  expect(answer(14, -5_000)).toBe(8)
  expect(send(2)).toEqual([15, 16])
})

test('what is not written yet is not sent, nor what was changed behind it', () => {
  const sending = new SendWindow()
  const pending = (['written', 'made', 'written'] as const).map((state, i): PendingChange => {
    return { bytes: new Uint8Array(10), actor, last: i + 1, state }
  })
  expect(sending.next(pending, 1_000, 0)?.number).toBe(1)
  expect(sending.next(pending, 1_000, 0)).toBeUndefined()
  const [, second] = pending as [PendingChange, PendingChange]
  second.state = 'written'
  expect(sending.next(pending, 1_000, 0)?.number).toBe(2)
  expect(pending.map(({ state }) => state)).toEqual(['sent', 'sent', 'sent'])
  // Refused is the second batch, after its first change: the last one is to be sent again.
  expect(sending.refused(2, 1)).toEqual(pending.slice(0, 2))
  expect(pending[2]?.state).toBe('written')
})
