import { svelte } from '@sveltejs/vite-plugin-svelte'
import { defineConfig } from 'vite'

export default defineConfig({
  plugins: [svelte()],
  // `joinery dev` starts the sync server and says where it is. The page reaches it at its own address.
  server: { proxy: { '/v1': { target: process.env.JOINERY_URL, ws: true } } },
})
