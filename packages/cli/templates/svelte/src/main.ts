import './style.css'
// Makes Vite reload the page when the schema is edited, since an open document cannot change its schema.
import './list.ts'
import { mount } from 'svelte'
import App from './app.svelte'

mount(App, { target: document.getElementById('root') as HTMLElement })
