import { fileURLToPath } from 'node:url'
import react from '@vitejs/plugin-react'
import { defaultClientConditions, defineConfig } from 'vite'

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))

export default defineConfig({
  root: here('.'),
  // Sync servers have an application at `/`, and this page at `/console/`.
  base: './',
  plugins: [react()],
  // The packages are compiled at the same time, so their sources are used.
  resolve: { conditions: ['@joinery/source', ...defaultClientConditions] },
  server: {
    proxy: {
      '/api': { target: 'http://127.0.0.1:8080', rewrite: (path) => `/console${path}` },
      '/v1': 'http://127.0.0.1:8090',
      '^/(catalog/|events|snapshots/|images/)': 'http://127.0.0.1:8080',
    },
  },
  build: {
    // It ships inside the command.
    outDir: here('../../packages/cli/dist/console'),
    emptyOutDir: true,
    target: 'es2025',
    // The policy of the page allows no data in addresses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // A page per host.
    rolldownOptions: {
      input: [here('catalog.html'), here('cluster.html'), here('node.html'), here('server.html')],
      checks: { bundlerTimings: false },
    },
  },
})
