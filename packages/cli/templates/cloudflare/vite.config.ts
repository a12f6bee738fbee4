import react from '@vitejs/plugin-react'
import { defineConfig } from 'vite'

// Wrangler runs `vite build` for both `dev` and `deploy`.
const isDevelopment = process.env.WRANGLER_COMMAND === 'dev'
if (isDevelopment) process.env.NODE_ENV = 'development'

export default defineConfig({
  plugins: [react()],
  logLevel: isDevelopment ? 'warn' : 'info',
  // Wrangler keeps serving `dist/` during a rebuild.
  build: isDevelopment ? { emptyOutDir: false, minify: false, sourcemap: true, chunkSizeWarningLimit: Infinity } : {},
})
