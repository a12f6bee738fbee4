import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'
import { summaryOf } from '../web/llms.mjs'
import { navigation } from '../web/navigation.mjs'
import { collect } from '../web/pages.mjs'

const { pages } = collect()
const listings = new Set(pages.filter((page) => page.isListing).map((page) => page.path))

/** @param {import('../web/navigation.mjs').Topic} topic */
function sidebarItem({ title, page, children }) {
  const link = page && `/${page.path.replace(/(index)?\.md$/, '')}`
  return {
    text: title,
    link,
    ...(children.length > 0 && { items: children.map(sidebarItem), collapsed: title !== 'Guides' }),
  }
}

/** The pages are plain Markdown, so Vue must not evaluate `{{ … }}` in them. */
function keepBraces({ renderer: { rules } }) {
  for (const name of ['text', 'code_inline']) {
    const render = rules[name]
    rules[name] = (...args) => render(...args).replaceAll('{{', '<span v-pre>{{</span>')
  }
}

const sidebar = navigation(pages).map(sidebarItem)

// biome-ignore lint/style/noDefaultExport: VitePress reads the default export.
export default defineConfig({
  title: pages[0].title,
  description: summaryOf(pages[0]),
  base: process.env.DOCS_BASE || '/',
  srcDir: '.content',
  outDir: 'dist',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    anchor: { slugify: slug },
    attrs: { disable: true },
    languageAlias: { conf: 'nginx', service: 'ini', timer: 'ini' },
    config: keepBraces,
  },
  // The search index is one large chunk, which loads on the first search.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    nav: [
      { text: 'Guides', link: sidebar[0].items[0].link },
      { text: 'API', link: '/docs/reference/api/' },
    ],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        _render: (text, env, markdown) => (listings.has(env.relativePath) ? '' : markdown.render(text, env)),
        miniSearch: {
          searchOptions: { combineWith: 'AND', boostDocument: (id) => (id.includes('/docs/guides/') ? 2 : 1) },
        },
      },
    },
  },
})
