import { hydrate } from 'svelte'
import App from './app.svelte'

Object.assign(globalThis, { hydrate: () => void hydrate(App, { target: document.querySelector('main') as Element }) })
