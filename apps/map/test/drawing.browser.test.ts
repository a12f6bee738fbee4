import { expect, test } from 'vitest'

import { open, outlines } from './site.ts'

test('draws, selects, deletes and undoes while the other watches', async () => {
  const [ann, ben] = await Promise.all([open('Ann'), open('Ben')])
  await ann.button('Point').click()
  await ann.click([7, 3])
  await ann.button('Line').click()
  await ann.click([1, 12], [9, 12], [9, 12])
  await ann.button('Polygon').click()
  await ann.click([1, 1], [9, 1], [9, 9])
  await ben.page.locator('.outline.is-moving').waitFor()
  await ben.page.locator('.cursor', { hasText: 'Ann' }).waitFor()
  await ann.click([1, 1])
  await expect.poll(() => outlines(ben)).toEqual(['7,3', '1,12 9,12', '1,1 9,1 9,9'])
  // The point lies within the selected polygon.
  await ann.click([7, 3])
  await ann.page.keyboard.press('Delete')
  await expect.poll(() => outlines(ben)).toEqual(['1,12 9,12', '1,1 9,1 9,9'])
  for (const keys of ['Control+z', 'Control+z', 'Control+z', 'Control+y']) await ann.page.keyboard.press(keys)
  await expect.poll(() => outlines(ben)).toEqual(['7,3', '1,12 9,12'])
})
