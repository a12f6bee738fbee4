import { SVG } from 'leaflet'
import { paths as common } from '../../../todo/src/ui/icon-paths.ts'
import { button, h } from './dom.ts'

const paths = {
  ...common,
  select: 'm4 3 12.5 6-5.5 2-2 5.5z',
  point: 'M10 17.5S4.5 12.5 4.5 8a5.5 5.5 0 0 1 11 0c0 4.5-5.5 9.5-5.5 9.5ZM10 8h.01',
  linestring: 'm3 15 4.5-8 5 6L17 4',
  polygon: 'm9 3 8 4.5-2.5 9h-9L3 8z',
  folder: 'M2.5 4.5h5l2 2h8V16h-15zM10 9v4.5M7.8 11.2h4.4',
  download: 'M10 3v9.5M6.5 9l3.5 3.5L13.5 9M4 17h12',
  map: 'm2.5 5 5-2 5 2 5-2v12l-5 2-5-2-5 2zM7.5 3v12M12.5 5v12',
}

export function icon(name: keyof typeof paths): SVGElement {
  const [svg, path] = [SVG.create('svg'), SVG.create('path')]
  path.setAttribute('d', paths[name])
  svg.setAttribute('viewBox', '0 0 20 20')
  svg.classList.add('icon')
  svg.ariaHidden = 'true'
  svg.append(path)
  return svg
}

/** The style sheets decide where there is room to show the label. */
export function iconButton(name: keyof typeof paths, label: string, run: () => void): HTMLButtonElement {
  const element = Object.assign(button('', run, 'icon-button'), { title: label, ariaLabel: label })
  element.append(icon(name), h('span', {}, label))
  return element
}
