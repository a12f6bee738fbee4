/** A button that asks once more before it does something that cannot be undone. */
import { type ReactElement, useState } from 'react'

export interface ConfirmButtonProps {
  /** For screen readers. It must contain `text`, so that speech input finds the button. */
  readonly label: string
  readonly text: string
  readonly question: string
  readonly onConfirm: () => void
}

export function ConfirmButton({ label, text, question, onConfirm }: ConfirmButtonProps): ReactElement {
  const [isAsking, setAsking] = useState(false)
  return (
    <button
      type="button"
      className={isAsking ? 'danger' : undefined}
      aria-label={isAsking ? `${question}: ${label}` : label}
      onClick={() => {
        setAsking(!isAsking)
        if (isAsking) onConfirm()
      }}
      onBlur={() => setAsking(false)}
    >
      {isAsking ? question : text}
    </button>
  )
}
