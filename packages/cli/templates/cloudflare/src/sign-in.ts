/** Asks for the access code, remembers it in this browser, and exchanges it for tokens. */
import './sign-in.css'

const KEY = 'access-code'
const dialog = document.querySelector('dialog') as HTMLDialogElement
const message = dialog.querySelector('p') as HTMLElement
const field = dialog.querySelector('input') as HTMLInputElement

let code = savedCode()

// Signing in from another tab signs this one in too.
addEventListener('storage', ({ key, newValue }) => {
  if (key !== KEY || !newValue) return
  code = newValue
  field.value = newValue
  dialog.close()
})

function savedCode(): string {
  try {
    return localStorage.getItem(KEY) ?? ''
  } catch {
    // The storage is blocked, so the page asks on every visit.
    return ''
  }
}

async function askForCode(reason: string): Promise<void> {
  message.textContent = reason
  dialog.showModal()
  await new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }))
  if (code === field.value.trim()) return
  code = field.value.trim()
  try {
    localStorage.setItem(KEY, code)
  } catch {
    // The storage is blocked or full, so the code lasts for this visit only.
  }
}

/** The client's `auth` function. If it throws, the client works offline and tries again later. */
export async function fetchToken(): Promise<string> {
  if (code === '') await askForCode('Enter the access code to open the list.')
  const sent = code
  const headers = { Authorization: `Bearer ${encodeURIComponent(sent)}` }
  const response = await fetch('/api/token', { method: 'POST', headers })
  const text = await response.text()
  if (response.ok) return text
  if (response.status !== 401) throw new Error(text)
  // Another tab may have signed in during the request.
  if (code === sent) await askForCode(text)
  return fetchToken()
}
