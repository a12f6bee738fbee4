import { type ReactElement, useRef, useState } from 'react'
import { Dialog } from './dialog.tsx'

export function ShareDialog({ name, onClose }: { readonly name: string; readonly onClose: () => void }): ReactElement {
  return (
    <Dialog title="Share this list" onClose={onClose}>
      <p>Everyone with the link can view and edit {name === '' ? 'this list' : `“${name}”`}, even offline.</p>
      <ShareLink thing="list" name={name} />
    </Dialog>
  )
}

/** The address of the open list or page, to copy or send. */
export function ShareLink({ thing, name }: { readonly thing: string; readonly name: string }): ReactElement {
  const link = location.href
  const field = useRef<HTMLInputElement>(null)
  const [note, setNote] = useState('')
  const copy = async () => {
    field.current?.select()
    try {
      await navigator.clipboard.writeText(link)
      setNote('Copied')
    } catch {
      // The browser denies the clipboard. The link is selected, so the user can copy it.
      setNote('Press Ctrl+C to copy')
    }
  }
  return (
    <>
      <div className="share">
        <input
          ref={field}
          readOnly
          value={link}
          aria-label={`Link to this ${thing}`}
          onFocus={(event) => event.target.select()}
        />
        <button type="button" className="primary" onClick={() => void copy()}>
          Copy link
        </button>
      </div>
      <p className="hint" role="status">
        {note}
      </p>
      {'share' in navigator && (
        <button
          type="button"
          onClick={() =>
            void navigator.share({ title: name, url: link }).catch(() => {
              // The user cancelled, or the browser cannot share. The dialog still shows the link.
            })
          }
        >
          Send to…
        </button>
      )}
    </>
  )
}
