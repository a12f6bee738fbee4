import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'vite'

export default defineConfig({
  plugins: [vue()],
  // `joinery dev` starts the sync server and says where it is. The page reaches it at its own address.
  server: { proxy: { '/v1': { target: process.env.JOINERY_URL, ws: true } } },
})
