import '@fontsource-variable/inter/wght.css'
import './styles/base.css'
import './styles/sharing.css'
import './styles/overlays.css'
import './styles/parts.css'
import './styles/frame.css'
import './styles/list.css'
import './styles/moving.css'
import './styles/item.css'
import { JoineryProvider } from '@joinery/client/react'
import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { peopleToAsk } from './account.ts'
import { openClient } from './device.ts'
import { App } from './ui/app.tsx'
import { ErrorBoundary } from './ui/error-boundary.tsx'
import { SignIn } from './ui/sign-in.tsx'
import { ToastProvider } from './ui/toast.tsx'

const people = await peopleToAsk()

createRoot(document.getElementById('root') as HTMLElement).render(
  <StrictMode>
    <ErrorBoundary>
      {people.length > 0 ? (
        <SignIn people={people} />
      ) : (
        <JoineryProvider client={openClient}>
          <ToastProvider>
            <App />
          </ToastProvider>
        </JoineryProvider>
      )}
    </ErrorBoundary>
  </StrictMode>,
)
