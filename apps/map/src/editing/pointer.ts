interface Gesture {
  move(event: PointerEvent): void
  end(outcome: 'tap' | 'drop' | 'cancel'): void
}

/** A pointer that moves less than this is tapping. */
const DRAG_PX_MIN = 4

/**
 * Follows a pressed pointer until it is released.
 * @param captor an element that outlives the gesture, unlike a handle.
 */
export function trackPointer(captor: HTMLElement, start: PointerEvent, { move, end }: Gesture): void {
  const listening = new AbortController()
  const on = (type: 'pointermove' | 'pointerup' | 'pointercancel', listener: (event: PointerEvent) => void) =>
    addEventListener(type, (event) => event.pointerId === start.pointerId && listener(event), {
      signal: listening.signal,
    })
  const finish: Gesture['end'] = (outcome) => {
    listening.abort()
    end(outcome)
  }
  let isDragging = false
  captor.setPointerCapture(start.pointerId)
  on('pointermove', (event) => {
    isDragging ||= Math.hypot(event.clientX - start.clientX, event.clientY - start.clientY) >= DRAG_PX_MIN
    if (isDragging) move(event)
  })
  on('pointerup', () => finish(isDragging ? 'drop' : 'tap'))
  on('pointercancel', () => finish('cancel'))
  // A second finger means a pinch.
  addEventListener('pointerdown', (event) => event !== start && finish('cancel'), {
    capture: true,
    signal: listening.signal,
  })
}
