import type { NextConfig } from 'next'

/** `joinery dev` starts the sync server and says where it is. The page reaches it at its own address. */
const server = process.env.JOINERY_URL ?? 'http://127.0.0.1:8080'

const config: NextConfig = {
  env: { JOINERY_URL: server },
  rewrites: async () => [{ source: '/v1/:path*', destination: `${server}/v1/:path*` }],
}

export default config
