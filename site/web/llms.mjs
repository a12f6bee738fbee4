/** `llms.txt`: an index of the site's Markdown files for language models. */

/** @import { Topic } from './navigation.mjs' */
/** @import { Page } from './pages.mjs' */

/** Returns the first sentence below the title, or '' if the page starts with something else. @param {Page} page */
export function summaryOf({ text }) {
  const paragraph = /^# .*\n\n(?!Also exports)([\w`].*(?:\n.+)*)/m.exec(text)?.[1] ?? ''
  const plain = paragraph.replace(/\[([^\]]*)]\([^)]*\)/g, '$1').replaceAll('\n', ' ')
  return plain.startsWith('```') ? '' : (/^.*?\.(?= |$)/.exec(plain)?.[0] ?? '')
}

/** @param {Topic} topic @returns {string[]} */
function lines({ title, page, children }) {
  const summary = summaryOf(page)
  return [`- [${title}](${page.path})${summary && `: ${summary}`}`, ...children.flatMap(lines)]
}

/** @param {Page} home @param {Topic[]} sections */
export function llmsText(home, sections) {
  const lists = sections.map(({ title, children }) => `## ${title}\n\n${children.flatMap(lines).join('\n')}\n`)
  return [`# ${home.title}\n`, `> ${summaryOf(home)}\n`, `Start with the [overview](${home.path}).\n`, ...lists].join(
    '\n',
  )
}
