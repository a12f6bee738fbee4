/** Asks for the access code, remembers it in this browser, and exchanges it for tokens. */
import './sign-in.css'

const KEY = 'access-code'
const dialog = document.querySelector('dialog') as HTMLDialogElement
const message = dialog.querySelector('p') as HTMLElement
const field = dialog.querySelector('input') as HTMLInputElement

let code = savedCode()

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
  const headers = { Authorization: `Bearer ${encodeURIComponent(code)}` }
  const response = await fetch('/api/token', { method: 'POST', headers })
  const text = await response.text()
  if (response.ok) return text
  if (response.status !== 401) throw new Error(text)
  await askForCode(text)
  return fetchToken()
}
