import { readFileSync } from 'node:fs'
import type { Plugin } from 'vite'
import { appConfig } from '../todo/app-config.ts'

const fileName = 'licenses.txt'

/** Vite lists only the packages that scripts import, and the font comes from a style sheet. */
const fontLicense: Plugin = {
  name: 'font-license',
  generateBundle: {
    order: 'post',
    handler(_, bundle) {
      const file = bundle[fileName]
      if (file?.type !== 'asset') throw new Error(`${fileName} was not generated`)
      const text = readFileSync(new URL(import.meta.resolve('@fontsource-variable/inter/LICENSE')), 'utf8')
      file.source = `${file.source}\n## Inter (OFL-1.1)\n\n${text}`
    },
  },
}

export default appConfig('map', [], { plugins: [fontLicense], build: { license: { fileName } } })
