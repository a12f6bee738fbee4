import '../styles/server.css'
import '../styles/rich-text.css'
import { start } from '../start.tsx'
import { App } from './app.tsx'

start(<App />)
