import { fileURLToPath } from 'node:url'
import react from '@vitejs/plugin-react'
import { defaultClientConditions, defineConfig } from 'vite'
import { offline } from '../todo/offline.ts'

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))

export default defineConfig({
  root: here('.'),
  base: '/pages/',
  plugins: [react(), offline({ page: '/pages/', pages: ['/pages/'], folder: here('.') })],
  // Packages of the workspace from source.
  resolve: { conditions: ['@joinery/source', ...defaultClientConditions] },
  server: { proxy: { '/v1': { target: 'http://127.0.0.1:8080', ws: true }, '/people.json': 'http://127.0.0.1:8080' } },
  build: {
    // It ships inside the command.
    outDir: here('../../packages/cli/dist/pages'),
    emptyOutDir: true,
    target: 'es2022',
    // The policy of the page allows no data in addresses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // One script, which the service worker keeps.
    chunkSizeWarningLimit: 1600,
    // `mlkem` imports `crypto` only in old versions of Node.js.
    rolldownOptions: { external: ['crypto'], checks: { bundlerTimings: false } },
  },
})
