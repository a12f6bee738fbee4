import './style.css'
// Makes Vite reload the page when the schema is edited, since an open document cannot change its schema.
import './list.ts'
import { joinery } from 'joinery/client/vue'
import { createApp } from 'vue'
import App from './app.vue'
import { client } from './client.ts'

createApp(App).use(joinery(client)).mount('#root')
