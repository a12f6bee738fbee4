import '@fontsource-variable/inter/wght.css'
import '../../todo/src/styles/base.css'
import '../../todo/src/styles/sharing.css'
import '../../todo/src/styles/overlays.css'
import './styles/frame.css'
import './styles/page.css'
import './styles/toolbar.css'
import './styles/text.css'
import './styles/panel.css'
import './styles/notes.css'
import './styles/history.css'
import './styles/print.css'
import { JoineryProvider } from '@joinery/client/react'
import { type ReactElement, StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { peopleToAsk } from '../../todo/src/account.ts'
import { ErrorBoundary } from '../../todo/src/ui/error-boundary.tsx'
import { SignIn } from '../../todo/src/ui/sign-in.tsx'
import { ToastProvider } from '../../todo/src/ui/toast.tsx'
import { usePrivatePages } from './private/opt-in.tsx'
import { App } from './ui/app.tsx'
import { AskProvider } from './ui/ask.tsx'

function SignedIn(): ReactElement {
  const { openClient, ...views } = usePrivatePages()
  return (
    <JoineryProvider client={openClient}>
      <ToastProvider>
        <AskProvider>
          <App {...views} />
        </AskProvider>
      </ToastProvider>
    </JoineryProvider>
  )
}

const people = await peopleToAsk()

createRoot(document.getElementById('root') as HTMLElement).render(
  <StrictMode>
    <ErrorBoundary id="page" className="page">
      {people.length > 0 ? <SignIn people={people} /> : <SignedIn />}
    </ErrorBoundary>
  </StrictMode>,
)
