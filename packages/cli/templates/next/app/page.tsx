import { type PreloadedDocument, preloadDocument } from 'joinery/client/preload'
import { connection } from 'next/server'
import { App } from '../src/app.tsx'

/** Reads the list for each request, so that the first HTML has its content. */
export default async function Page() {
  await connection()
  return <App list={await preload('list')} />
}

async function preload(id: string): Promise<PreloadedDocument> {
  try {
    // Once people sign in, pass the visitor's token as `auth`.
    return await preloadDocument(id, { url: `${process.env.JOINERY_URL}`, tenant: 'my-app' })
  } catch (error) {
    // The page still works: the browser shows its own copy, and connects when it can.
    console.error(`Cannot preload "${id}": ${error}`)
    return { id }
  }
}
