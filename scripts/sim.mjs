/** Runs one of the two simulations of docs/simulator.md. */
import { pathToFileURL } from 'node:url'
import { withBundle } from './simulation/bundle.mjs'

if (process.argv.includes('--stack')) await withBundle((path) => import(pathToFileURL(path).href))
else await import('./sim-nodes.mjs')
