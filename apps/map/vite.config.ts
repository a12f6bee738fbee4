import { appConfig } from '../todo/app-config.ts'

export default appConfig('map', [], { build: { license: { fileName: 'licenses.txt' } } })
