/** Adds many entries over HTTP. */
import { expect } from 'vitest'

/** The number of concurrent requests, well below the limit of a node for one client. */
const AT_ONCE = 128

/** Adds images with concurrent requests. Each is durable when its request is answered. */
export async function addMany(url: string, count: number): Promise<void> {
  let next = 0
  const add = async (): Promise<void> => {
    while (next < count) {
      const id = `burst-${next}`
      next += 1
      const response = await fetch(`${url}/images/add/${id}`, { method: 'POST' })
      expect(response.status).toBe(201)
      await response.arrayBuffer()
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, add))
}

/** Waits until a node has this number of images; resolves to the actual number. */
export async function imagesOf(url: string, count: number): Promise<number> {
  let images = 0
  const read = async () => {
    const { entries } = (await (await fetch(`${url}/catalog/status`)).json()) as { entries: { images: number } }
    images = entries.images
    return images
  }
  await expect.poll(read, { message: url }).toBe(count)
  return images
}
