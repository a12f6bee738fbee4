/** An optional tile server. The setting stays on this device, because that server learns where the user looks. */
import * as L from 'leaflet'
import { settings } from '../../../todo/src/settings.ts'
import { form, h } from '../ui/dom.ts'
import { notify } from '../ui/notice.ts'

/** Matches the origins that the content security policy allows, and the placeholders that Leaflet knows. */
const ADDRESS = String.raw`(?=.*\{z\})(https://|http://(localhost|127\.0\.0\.1)[:\/])([^\{\}]|\{([zxysr]|-y)\})+`

export function tileSettings(view: L.Map): HTMLElement {
  const title = 'An HTTPS or localhost address with {z}, {x} and {y}'
  const address = h('input', {
    value: settings.get('tiles') ?? '',
    pattern: ADDRESS,
    title,
    inputMode: 'url',
    placeholder: 'https://…/{z}/{x}/{y}.png',
  })
  const credit = h('input', { value: settings.get('tile credit') ?? '', placeholder: 'As the provider requires' })
  const group = L.layerGroup().addTo(view)
  const apply = () => {
    settings.set('tiles', address.value)
    settings.set('tile credit', credit.value)
    group.clearLayers()
    if (address.value !== '') tileLayer(address.value, credit.value).addTo(group)
  }
  apply()
  const fields = [h('label', {}, 'Tile address', address), h('label', {}, 'Credit', credit)]
  return h('details', {}, h('summary', {}, 'Background'), form(apply, ...fields, h('button', {}, 'Apply')))
}

function tileLayer(address: string, credit: string): L.TileLayer {
  // Leaflet reads an attribution as HTML.
  const attribution = h('span', {}, credit).innerHTML
  const layer = L.tileLayer(address, {
    attribution,
    maxZoom: 22,
    maxNativeZoom: 19,
    noWrap: true,
    bounds: [
      [-85, -180],
      [85, 180],
    ],
    referrerPolicy: 'origin',
  })
  return layer.once('tileerror', () => notify({ text: 'Some tiles could not be loaded.' }))
}
