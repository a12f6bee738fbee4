import './style.css'
import { mount } from 'svelte'
import App from './app.svelte'

mount(App, { target: document.getElementById('root') as HTMLElement })
