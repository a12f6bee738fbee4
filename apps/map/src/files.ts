/** Imports and exports GeoJSON files. */
import { type Feature, parseGeoJson, stringifyGeoJson } from '@joinery/core/geojson'
import type * as L from 'leaflet'
import type { Editor } from './editor.ts'
import { layerOf } from './model/schema.ts'
import { ask } from './ui/ask.ts'
import { countFeatures, h } from './ui/dom.ts'
import { dismissErrors, notify, showError } from './ui/notice.ts'
import { zoomTo } from './view/view.ts'

const FILE_MB_MAX = 50
const OTHER_FORMATS = /\.(km[lz]|gpx|gml|shp|dbf|gpkg|fgb|[ct]sv|wkt|topojson)$/i

export function exportMap({ map, doc }: Editor): void {
  const href = URL.createObjectURL(new Blob([stringifyGeoJson(map.toJSON())], { type: 'application/geo+json' }))
  h('a', { href, download: `${doc.id}.geojson` }).click()
  // Safari reads the blob only after the user has confirmed the download.
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

export function enableDropping(editor: Editor, view: L.Map): void {
  for (const type of ['dragover', 'dragleave', 'drop'] as const) {
    addEventListener(type, (event) => {
      if (!event.dataTransfer?.types.includes('Files')) return
      event.preventDefault()
      document.body.classList.toggle('is-dropping', type === 'dragover' && editor.canEdit)
      if (type === 'drop') void importFiles(editor, view, [...event.dataTransfer.files])
    })
  }
}

export async function importFiles(editor: Editor, view: L.Map, files: readonly File[]): Promise<void> {
  dismissErrors()
  for (const file of files) {
    await importFile(editor, view, file).catch((error: unknown) => showError(error, `Could not import ${file.name}: `))
  }
}

async function importFile(editor: Editor, view: L.Map, file: File): Promise<void> {
  if (!editor.canEdit) throw new Error('you may not edit this map.')
  if (file.size > FILE_MB_MAX * 1e6) throw new Error(`it is larger than ${FILE_MB_MAX} MB.`)
  if (/^\s*</.test(await file.slice(0, 100).text()) || OTHER_FORMATS.test(file.name))
    throw new Error('it is not GeoJSON. Convert it first, for example with QGIS.')
  const { features } = parseGeoJson(new Uint8Array(await file.arrayBuffer()))
  const layers = groupByLayer(editor, features, file.name.replace(/(.)(\.geo)?\.\w+$/i, '$1'))
  const method = await chooseMethod(editor.map.layers().filter((name) => layers.has(name)))
  if (method === undefined) return
  let hasChanged = false
  await editor.undo.group(async () => {
    for (const [layer, members] of layers) {
      const steps = editor.map.steps(method, members, { layer })
      for (const [i, step] of steps.entries()) {
        notify({ text: `Importing ${layer}: ${Math.round((100 * i) / steps.length)}%` })
        // Lets the browser show the progress.
        await new Promise((resolve) => setTimeout(resolve))
        editor.doc.change(({ map }) => step(map))
        hasChanged = true
      }
      editor.showLayer(layer)
    }
  })
  zoomTo(view, features)
  notify({
    text: hasChanged
      ? `Imported ${countFeatures(features.length)} from ${file.name}.`
      : `${file.name} has nothing new.`,
  })
}

/** Features keep their layers, so that importing the map's own export does not duplicate them. */
function groupByLayer({ map }: Editor, features: readonly Feature[], fallback: string): Map<string, Feature[]> {
  const withoutLayer = new Set(map.layer(undefined).features.map(stringifyGeoJson))
  const layers = new Map<string, Feature[]>()
  for (const feature of features) {
    if (withoutLayer.size > 0 && withoutLayer.has(stringifyGeoJson(feature))) continue
    const name = layerOf(feature) || fallback
    if (!layers.has(name)) layers.set(name, [])
    layers.get(name)?.push(feature)
  }
  return layers
}

async function chooseMethod(existing: readonly string[]): Promise<'set' | 'merge' | undefined> {
  if (existing.length === 0) return 'merge'
  const answer = await ask(
    `The map already has ${existing.length === 1 ? `the layer “${existing[0]}”` : `${existing.length} of these layers`}`,
    'Merge overwrites features with the same id, and adds new ones. Replace also deletes those that the file lacks.',
    ['Merge', 'Replace'],
  )
  return answer && (answer === 'Merge' ? 'merge' : 'set')
}
