import './style.css'
import { joinery } from 'joinery/client/vue'
import { createApp } from 'vue'
import App from './app.vue'
import { client } from './client.ts'

createApp(App).use(joinery(client)).mount('#root')
