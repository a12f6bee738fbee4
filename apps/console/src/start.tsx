/** Renders the page of a host. */
import { type ReactElement, StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import '@fontsource-variable/inter/wght.css'
import './styles/base.css'
import './styles/parts.css'

export function start(app: ReactElement): void {
  createRoot(document.getElementById('root') as HTMLElement).render(<StrictMode>{app}</StrictMode>)
}
