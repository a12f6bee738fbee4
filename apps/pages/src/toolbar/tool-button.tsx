import type { LucideIcon } from 'lucide-react'
import type { ButtonHTMLAttributes, ReactElement } from 'react'

interface ToolButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  readonly icon: LucideIcon
  readonly label: string
  /** Whether the label shows beside the icon where there is room. */
  readonly hasText?: boolean
}

/** A button that leaves the focus and the selection in the text. */
export function ToolButton({
  icon: Icon,
  label,
  hasText,
  className = '',
  children,
  ...rest
}: ToolButtonProps): ReactElement {
  return (
    <button
      type="button"
      className={`tool ${className}`}
      aria-label={label}
      title={label}
      onMouseDown={(event) => event.preventDefault()}
      {...rest}
    >
      <Icon size={18} />
      {hasText && <span className="tool-text">{label}</span>}
      {children}
    </button>
  )
}
