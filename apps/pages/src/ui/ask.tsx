/** Asks for some words in a dialog. */
import {
  createContext,
  type FormEvent,
  type ReactElement,
  type ReactNode,
  useCallback,
  useContext,
  useState,
} from 'react'
import { Dialog } from '../../../todo/src/ui/dialog.tsx'

export interface Question {
  readonly title: string
  readonly placeholder?: string
  /** On the button. */
  readonly action: string
}

/** Resolves with the answer; undefined if there is none. */
type Ask = (question: Question) => Promise<string | undefined>

const Asking = createContext<Ask>(async () => undefined)

export const useAsk = (): Ask => useContext(Asking)

interface Open extends Question {
  readonly answer: (text: string | undefined) => void
}

export function AskProvider({ children }: { readonly children: ReactNode }): ReactElement {
  const [open, setOpen] = useState<Open>()
  const ask = useCallback<Ask>(
    (question) =>
      new Promise((resolve) => {
        const answer = (text: string | undefined): void => {
          setOpen(undefined)
          resolve(text?.trim() || undefined)
        }
        setOpen({ ...question, answer })
      }),
    [],
  )
  return (
    <Asking.Provider value={ask}>
      {children}
      {open && <QuestionDialog {...open} />}
    </Asking.Provider>
  )
}

function QuestionDialog({ title, placeholder, action, answer }: Open): ReactElement {
  const send = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault()
    answer(String(new FormData(event.currentTarget).get('answer') ?? ''))
  }
  return (
    <Dialog title={title} onClose={() => answer(undefined)}>
      <form className="question" onSubmit={send}>
        <input
          name="answer"
          aria-label={title}
          placeholder={placeholder}
          autoComplete="off"
          required
          ref={focusFirst}
        />
        <button type="submit" className="primary">
          {action}
        </button>
      </form>
    </Dialog>
  )
}

/** The browser gives the focus to it when it opens the dialog. React would do so before. */
const focusFirst = (field: HTMLElement | null): void => field?.setAttribute('autofocus', '')
