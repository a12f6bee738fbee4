// Release test: drives a whole application in browsers.
/** The map as `make dev` serves it. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { kept, statusIs } from '../../todo/test/people.ts'
import { pathsOf } from '../src/model/vertices.ts'
import { grantBen, open, outlines, restartServer, server } from './site.ts'
import type { User } from './user.ts'

const plot = `{ "type": "Feature", "properties": { "name": "Plot", "zip": "007", "trees": 3, "ref": 9007199254740993 },
  "geometry": { "type": "MultiPolygon", "coordinates": [
    [[[1,1,10], [9,1,20], [9,9,30], [1.12345678901234,9,40], [1,1,10]], [[3,3,5], [3,5,5], [5,3,5], [3,3,5]]],
    [[[11,1,0], [12,1,0], [12,2,0], [11,1,0]]]] } }`

async function withPlot(): Promise<[User, User]> {
  const users = await Promise.all([open('Ann'), open('Ben')])
  await users[0].drop('plots.geojson', plot)
  for (const user of users) await user.select('Plot')
  return users
}

test('a drag keeps the edits that arrive during it, and is one undo step', async () => {
  const [ann, ben] = await withPlot()
  await ann.hold([9, 9], [10, 8])
  await ben.page.locator('.outline.is-moving').waitFor()
  await ben.drag([5, 1], [5, 2])
  await ben.enter('name', 'Inserted')
  await ann.sees('Inserted')
  await ann.page.mouse.up()
  await expect.poll(() => outlines(ben)).toContain('1,1,10 5,2,15 9,1,20 10,8,30 1,9,40')
  expect(await ben.export()).toContain('[1.12345678901234,9,40]')
  await ann.button('Undo').click()
  await expect.poll(() => outlines(ben)).toContain('1,1,10 5,2,15 9,1,20 9,9,30 1,9,40')

  await ann.hold([7, 7], [8, 7])
  await ben.drag([3, 5], [3, 6])
  await ben.click([5, 2])
  await ben.button('Delete vertex').click()
  await ben.enter('name', 'Removed')
  await ann.sees('Removed')
  await ann.page.mouse.up()
  await expect
    .poll(() => outlines(ben))
    .toEqual(['2,1,10 10,1,20 10,9,30 2,9,40', '4,3,5 4,6,5 6,3,5', '12,1,0 13,1,0 13,2,0'])
})

test('Delete spares the shape once the selected vertex is gone, and shortcuts work on a checkbox', async () => {
  const [ann, ben] = await withPlot()
  for (const user of [ann, ben]) await user.click([9, 9])
  await ann.page.keyboard.press('Delete')
  await expect.poll(() => outlines(ben)).toContain('1,1,10 9,1,20 1,9,40')
  for (const user of [ann, ben]) {
    await user.page.keyboard.press('Delete')
    expect(await outlines(user)).toContain('1,1,10 9,1,20 1,9,40')
  }
  await ann.select('Plot')
  await ann.page.getByRole('checkbox', { name: 'plots' }).press('Control+z')
  expect(await outlines(ann)).toContain('1,1,10 9,1,20 9,9,30 1,9,40')
  await ann.page.keyboard.press('Delete')
  expect(await outlines(ann)).toEqual([])
})

test('Backspace spares the shape after somebody has removed the focused property', async () => {
  const [ann, ben] = await withPlot()
  await ben.field('zip').click()
  await ann.button('Remove zip').click()
  await ben.field('zip').waitFor({ state: 'detached' })
  await ben.page.keyboard.press('Backspace')
  expect(await outlines(ben)).toHaveLength(3)
})

test('properties keep their types, a focused field shows remote edits, and a reader cannot edit', async () => {
  const [ann, ben] = await withPlot()
  await ann.field('zip').fill('12')
  await expect.poll(() => ben.field('zip').inputValue()).toBe('12')
  await ben.enter('zip', '012')
  await ben.enter('trees', '4')
  await ben.enter('trees', 'many')
  await ben.enter('name', '<b>Oaks</b>')
  await ann.sees('<b>Oaks</b>')
  await ann.page.keyboard.type('3\n')
  await ann.page.getByText('Add a property').click()
  await ann.field('Property name').fill('wet')
  await ann.page.getByLabel('Property type').selectOption('Boolean')
  await ann.enter('Property value', 'true')
  await expect.poll(() => ben.export()).toContain('"zip":"0123","trees":4,"ref":9007199254740993,"wet":true')

  await grantBen('reader')
  await ben.sees('View only')
  await expect.poll(() => ben.page.locator('.handle, .grip, .toolbar :enabled, textarea:enabled').count()).toBe(0)
  await ben.drop('more.json', plot)
  await ben.sees('you may not edit')
})

test('reloads offline, and resolves conflicts and problems afterwards', async () => {
  const [ann, ben] = await withPlot()
  // Signing in reloads the page, which the worker may miss when it claims its clients.
  await ann.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined))
  await server.stop()
  for (const [user, east] of [
    [ann, 10],
    [ben, 11],
  ] as const) {
    await user.drag([9, 9], [east, 8])
    await user.drag([7, 5], [east - 2, 5])
    await user.enter('zip', `${east}`)
  }
  await kept(ann.page)
  await ann.page.reload()
  await statusIs(ann.page, /unsent/)
  await ann.sees('Natural Earth')
  await restartServer()
  await ann.sees('zip: “11” hides “10”')
  await ann.select('Plot')
  expect(await ann.violations()).toEqual([])
  await ann.button('Keep all 3 as shown').waitFor()
  for (const left of [2, 1, 0]) {
    await ann.button('Use the other').first().click()
    await expect.poll(() => ann.button('Use the other').count()).toBe(left)
  }
  await expect.poll(() => outlines(ben)).toContain('2,1,10 10,1,20 11,8,30 2,9,40')
  await expect.poll(() => ben.field('zip').inputValue()).toBe('10')
  await ann.drag([4, 5], [1, 5])
  await ben.sees('crosses itself')
  await ann.button('Undo').click()
  await ben.page.locator('.review').waitFor({ state: 'hidden' })
})

test('imports its own export without duplicates, reports bad files, and shows tiles', async () => {
  const ann = await open('Ann')
  await ann.page
    .locator('[type=file]')
    .setInputFiles({ name: 'plots.json', mimeType: '', buffer: Buffer.from(`\ufeff${plot}`) })
  await ann.select('Plot')
  const exported = await ann.export()
  await ann.drop('export.geojson', exported)
  await ann.button('Merge').click()
  await ann.sees('has nothing new')
  await ann.enter('name', 'Edited')
  await ann.drop('export.geojson', exported)
  await ann.button('Replace').click()
  await ann.sees('from export.geojson')
  await ann.drop('bad.json', '{\n"type": ]')
  await ann.sees(/Could not import bad.json.*line 2/)
  expect(await ann.export()).toBe(exported)
  await ann.page.getByRole('checkbox', { name: 'plots' }).uncheck()
  await expect.poll(() => ann.page.locator('.handle').count()).toBe(0)
  await ann.button('Delete layer plots').click()
  expect(await ann.features()).toEqual([])

  const tiles = createServer((_, response) =>
    response.setHeader('Content-Type', 'image/svg+xml').end('<svg xmlns="http://www.w3.org/2000/svg"/>'),
  )
  onTestFinished(() => void tiles.close())
  await once(tiles.listen(0, '127.0.0.1'), 'listening')
  await ann.page.getByText('Background').click()
  await ann.field('Credit').fill('<i>Mock</i>')
  await ann.enter('Tile address', `http://127.0.0.1:${(tiles.address() as AddressInfo).port}/{z}/{x}/{y}`)
  await ann.page.locator('.leaflet-tile-loaded').first().waitFor()
  await ann.sees('<i>Mock</i>')
  expect((await fetch(`${server.url}/pages/`)).headers.get('content-security-policy')).toContain(
    "img-src 'self' blob:;",
  )
})

test('undoes the vertices of a sketch, and restores a deleted feature', async () => {
  const ann = await open('Ann')
  await ann.button('Line').click()
  await ann.click([1, 12], [5, 12], [5, 10])
  await ann.button('Undo').click()
  await ann.click([9, 12], [9, 12])
  await ann.button('Polygon').click()
  await ann.click([3, 3])
  await ann.page.keyboard.press('Control+z')
  await ann.click([1, 1], [9, 1], [5, 5])
  await ann.page.keyboard.press('Control+z')
  await ann.click([9, 9], [1, 1])
  await ann.button('Delete feature').click()
  await ann.page.getByText('Deleted: 1 feature').click()
  await ann.button('Restore Polygon').click()
  expect(await outlines(ann)).toEqual(['1,12 5,12 9,12', '1,1 9,1 9,9'])
})

test('saves while typing, as one undo step, and overwrites nothing by accident', async () => {
  const ann = await open('Ann')
  const properties = { name: 'Plot', note: null, trees: 3 }
  const type = async (name: string, text: string) => {
    await ann.field(name).selectText()
    await ann.field(name).pressSequentially(text)
  }
  await ann.drop('LSO.geo.json', { type: 'Feature', properties, geometry: null })
  await ann.select('Plot')
  await type('name', 'Oaks')
  await ann.button('Undo').click()
  await type('name', 'Elms')
  await ann.page.keyboard.press('Escape')
  await type('trees', '12,5')
  await ann.page.getByText('Add a property').click()
  await ann.enter('Property name', 'name')
  await type('note', '2 gates')
  await ann.sees('Saved')
  await ann.page.reload()
  await ann.sees('Saved')
  expect(await ann.features()).toMatchObject([{ layer: 'LSO', properties: { ...properties, note: '2 gates' } }])
})

test('keeps the view, drawings and drags within the world', async () => {
  const ann = await open('Ann', { viewport: { width: 1800, height: 700 } })
  await ann.page.goto(ann.page.url().replace(/#.*/, '&far#2/0/900'))
  await ann.button('Point').click()
  await ann.click([220, 10])
  await ann.drag([180, 10], [220, 20])
  expect(await outlines(ann)).toEqual(['180,20'])
})

test('explains other formats and missing access, and credits the font', async () => {
  const ben = await open('Ben')
  await ben.drop('walk.kml', '<kml/>')
  await ben.sees('it is not GeoJSON')
  await ben.page.goto(`${server.url}/map/?name=trees`)
  await ben.sees('You have no access to this map')
  expect(await ben.page.getByText('permission_denied').count()).toBe(0)
  expect(await (await fetch(`${server.url}/map/licenses.txt`)).text()).toMatch(/leaflet.*Inter Project Authors/s)
})

test('works by touch on a phone', async () => {
  const ann = await open('Ann', {
    viewport: { width: 390, height: 780 },
    isMobile: true,
    hasTouch: true,
    colorScheme: 'dark',
  })
  await ann.button('Polygon').tap()
  await ann.tap([1, 1], [9, 1], [9, 9], [1, 1])
  await ann.swipe([9, 9], [9, 11])
  await ann.swipe([7, 3], [9, 3])
  expect(await outlines(ann)).toEqual(['3,1 11,1 11,11'])
  await ann.page.locator('.sheet-toggle').tap()
  await ann.enter('name', 'Field')
  await ann.sees('Field')
  expect(await ann.violations()).toEqual([])
})

test('edits a ring of 5,000 vertices among 10,000 features', async () => {
  const ann = await open('Ann')
  const feature = (name: string, geometry: object) => ({ type: 'Feature', properties: { name }, geometry })
  const circle = Array.from({ length: 4999 }, (_, i) =>
    [Math.cos, Math.sin].map((wave) => 5 + 3 * wave((i + 100) / 830)),
  )
  const trees = Array.from({ length: 10_000 }, (_, i) =>
    feature(`Tree ${i}`, { type: 'Point', coordinates: [(i % 100) / 10, i / 1000] }),
  )
  await ann.drop('survey.json', [
    feature('Lake', { type: 'Polygon', coordinates: [[[9, 5], ...circle, [9, 5]]] }),
    ...trees,
  ])
  await ann.sees('Imported 10,001 features')
  await ann.select('Lake')
  await ann.drag([9, 5], [6, 5])
  expect(await ann.page.locator('.handle').count()).toBeLessThanOrEqual(300)
  const [ring] = pathsOf((await ann.features())[0]!.geometry)
  expect(ring?.positions).toEqual([[expect.closeTo(6, 1), expect.closeTo(5, 1)], ...circle])
  for (let i = 0; i < 2; i += 1) await ann.button('Undo').click()
  await ann.sees(/^0 features/)
})
