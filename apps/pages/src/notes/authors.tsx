/** Who wrote the selected text, and when. */
import { type AuthoredPart, readAuthors } from '@joinery/client/authors'
import { type ReactElement, useEffect, useState } from 'react'
import { nameOfAuthor } from '../history/writers.ts'
import type { Page } from '../model.ts'
import { Time } from '../ui/time.tsx'

export interface TextRange {
  readonly from: number
  readonly to: number
}

interface AuthorsProps {
  readonly doc: Page
  readonly range: TextRange
  readonly onClose: () => void
}

const TEXT_MAX = 60

export function Authors({ doc, range, onClose }: AuthorsProps): ReactElement {
  const [parts, setParts] = useState<readonly AuthoredPart[]>()
  const [isUnreachable, setUnreachable] = useState(false)
  useEffect(() => {
    let isOver = false
    readAuthors(doc, doc.root.body, range.from, range.to).then(
      (found) => {
        if (!isOver) setParts(found)
      },
      () => {
        // The panel says that the authors are not available.
        if (!isOver) setUnreachable(true)
      },
    )
    return () => {
      isOver = true
    }
  }, [doc, range])
  return (
    <section className="authors" aria-label="Authors">
      <header>
        <h2>Written by</h2>
        <button type="button" onClick={onClose}>
          Close
        </button>
      </header>
      {isUnreachable && <p role="alert">The server knows it, which cannot be reached now.</p>}
      <ul>
        {parts?.map((part) => (
          <li key={part.from}>
            <strong>{nameOf(doc, part)}</strong> {part.madeAtMs !== undefined && <Time atMs={part.madeAtMs} />}
            <q>{shortened(part.text)}</q>
          </li>
        ))}
      </ul>
    </section>
  )
}

function nameOf(doc: Page, { who, node }: AuthoredPart): string {
  if (node === undefined) return 'Came with the page'
  return nameOfAuthor(doc, { who, node })
}

function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim()
  const characters = [...line]
  return characters.length > TEXT_MAX ? `${characters.slice(0, TEXT_MAX).join('')}…` : line
}
