/** How others see a person who has the list open. */
export type Person = { readonly name: string; readonly colour: string }

const NAMES = ['Badger', 'Crane', 'Finch', 'Heron', 'Kite', 'Lynx', 'Marten', 'Otter', 'Puffin', 'Stork', 'Wren']

/** Chosen at random at the first visit. An application with accounts would use the name of the user. */
function readMe(): Person {
  const name = NAMES[Math.floor(Math.random() * NAMES.length)] ?? 'Someone'
  const me = { name, colour: `hsl(${Math.floor(Math.random() * 360)} 65% 55%)` }
  try {
    const known = localStorage.getItem('me')
    if (known !== null) return JSON.parse(known)
    localStorage.setItem('me', JSON.stringify(me))
  } catch {
    // The storage is blocked or full, so the name lasts for this visit only.
  }
  return me
}

export const me = readMe()
