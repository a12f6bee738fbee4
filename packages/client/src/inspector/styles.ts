/** The panel's styles. Lengths are in pixels, so that the page's font size does not affect them. */

const CSS = `
:host { all: initial !important; display: contents !important; }
* { box-sizing: border-box; }
[hidden] { display: none !important; }
aside {
  color-scheme: light dark;
  --line: color-mix(in srgb, CanvasText 22%, Canvas);
  --accent: light-dark(#2b6b5a, #7fc8b0);
  position: fixed; z-index: 2147483647; inset: 8px 8px max(8px, env(safe-area-inset-bottom));
  display: flex; flex-direction: column-reverse; align-items: end; gap: 8px;
  font: 13px/1.5 system-ui, sans-serif; color: CanvasText; direction: ltr; pointer-events: none;
}
button { padding: 0; border: 0; background: none; font: inherit; color: inherit; text-align: left; cursor: pointer; }
:focus-visible { outline: 2px solid var(--accent); }
section, .toggle {
  border: 1px solid var(--line); border-radius: 12px; background: Canvas;
  box-shadow: 0 4px 16px #0003; pointer-events: auto;
}
.toggle { padding: 6px 12px; }
section { display: flex; flex-direction: column; width: min(460px, 100%); height: min(560px, 65%); overflow: hidden; }
header { display: flex; align-items: center; justify-content: space-between; padding: 0 12px; }
label { display: flex; align-items: center; gap: 6px; min-height: 44px; cursor: pointer; }
input { width: 16px; height: 16px; accent-color: var(--accent); }
section > .rows {
  padding: 8px; border-top: 1px solid var(--line); overflow: auto; overscroll-behavior: contain;
  font: 12px/18px ui-monospace, Menlo, Consolas, monospace;
}
li > .rows { min-width: 200px; margin-left: 6px; padding-left: 4px; border-left: 1px solid var(--line); }
ul { margin: 0; padding: 0; list-style: none; }
.row, .more {
  position: relative; display: block; width: 100%; min-height: 24px; margin: 0; padding: 3px 0 3px 16px;
  white-space: pre-wrap; overflow-wrap: anywhere; user-select: text;
}
button.row::before {
  content: ''; position: absolute; left: 4px; margin-top: 5px; width: 6px; height: 8px;
  background: currentColor; clip-path: polygon(0 0, 100% 50%, 0 100%);
}
.row[aria-expanded='true']::before { rotate: 90deg; }
b, .more { color: var(--accent); }
.more { text-decoration: underline; }
.error { color: light-dark(#a3261d, #ff9d92); }
@media (pointer: coarse) { button.row, .more, .toggle { padding-block: 9px; } }
@media print { aside { display: none; } }
`

/** Returns a constructed style sheet, which unlike a `style` element works under a content security policy. */
export function styleSheet(): CSSStyleSheet {
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(CSS)
  return sheet
}
