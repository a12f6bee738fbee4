import { fileURLToPath } from 'node:url'
import react from '@vitejs/plugin-react'
import { defaultClientConditions, defineConfig } from 'vite'
import { offline } from './offline.ts'

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))

export default defineConfig({
  root: here('.'),
  plugins: [react(), offline({ page: '/', pages: ['/l/'], folder: here('.') })],
  // Packages of the workspace from source.
  resolve: { conditions: ['@joinery/source', ...defaultClientConditions] },
  server: { proxy: { '/v1': { target: 'http://127.0.0.1:8080', ws: true }, '/people.json': 'http://127.0.0.1:8080' } },
  build: {
    // It ships inside the command.
    outDir: here('../../packages/cli/dist/todo'),
    emptyOutDir: true,
    target: 'es2025',
    // The policy of the page allows no data in addresses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // One script, which the service worker keeps.
    chunkSizeWarningLimit: 750,
    // `client/files` imports a module that loads `recovery` on demand, but these pages list that feature.
    rolldownOptions: { checks: { bundlerTimings: false, ineffectiveDynamicImport: false } },
  },
})
