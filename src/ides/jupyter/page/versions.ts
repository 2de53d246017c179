// Shows the unsaved and earlier versions of the open file. The page Files gets the same list from Atelier's API.
import type { FileVersion, FileVersions } from '../file-versions.ts'
import type * as dialogs from './dialogs.ts'
import type { App, AppUtils, Widgets } from './jupyterlab.ts'
import type { findRoot } from './paths.ts'

// From page-api.js.
declare function ask<T>(method: 'GET' | 'POST', path: string, body?: object): Promise<T>
// From dialogs.ts.
declare const dialogsScript: typeof dialogs
// From paths.ts.
declare const pathsScript: { readonly findRoot: typeof findRoot }

const STYLE = `
  .atelier-versions .jp-Dialog-content { width: min(46rem, 96vw); max-width: 96vw; max-height: 90vh }
  .atelier-versions ul { overflow: auto; margin: 8px 0; padding: 0; list-style: none }
  .atelier-versions li { display: flex; gap: 8px; align-items: start; padding: 8px 0; border-top: 1px solid var(--jp-border-color2) }
  .atelier-versions details { flex: 1; min-width: 0 }
  .atelier-versions summary { cursor: pointer }
  .atelier-versions p { margin: 0 }
  .atelier-versions a { color: var(--jp-content-link-color); text-decoration: underline }
  .atelier-versions h3 { margin: 8px 0 2px; font-size: inherit }
  .atelier-versions pre { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; font: var(--jp-code-font-size) var(--jp-code-font-family) }
  .atelier-versions [data-sign="+"] { background: #2ea04333 }
  .atelier-versions [data-sign="-"] { background: #f8514933 }`

export function addVersionsCommand(app: App, deps: AppUtils & Widgets): void {
  const currentPath = () => app.shell.currentWidget?.context?.path
  app.commands.addCommand('atelier:versions', {
    label: 'Versions of This File…',
    isEnabled: () => currentPath() !== undefined,
    execute: () => showVersions(app, deps, currentPath() ?? '').catch(dialogsScript.reporter(deps)),
  })
}

async function showVersions(app: App, deps: AppUtils & Widgets, path: string): Promise<void> {
  const { Dialog, Notification, Widget } = deps
  const root = await pathsScript.findRoot(app)
  const absolute = root + path
  const query = new URLSearchParams({ path: absolute }).toString()
  const { items, notes } = await ask<FileVersions>('GET', `/files/versions?${query}`)
  const body = new Widget()
  const buttons = [Dialog.cancelButton({ label: 'Close' })]
  const dialog = new Dialog({ title: `Versions of ${path.split('/').at(-1)}`, body, buttons })

  const openCopy = async ({ id }: FileVersion) => {
    dialog.reject()
    const request = { path: absolute, id }
    const copy = await ask<{ path: string }>('POST', '/files/versions/copy', request)
    if (copy.path.startsWith(root))
      await app.commands.execute('docmanager:open', { path: copy.path.slice(root.length) })
    else Notification.info(`The copy is ${copy.path}.`, { autoClose: false })
  }

  add(body.node, 'style', STYLE)
  for (const note of notes) add(body.node, 'p', note)
  const list = add(body.node, 'ul')
  for (const version of items)
    addVersion(list, version, () => void openCopy(version).catch(dialogsScript.reporter(deps)))
  const link = add(add(body.node, 'p'), 'a', 'Versions of all files, and how to clear them')
  Object.assign(link, { href: '/files/versions', target: 'atelier-home' })
  dialog.addClass('atelier-versions')
  await dialog.launch()
}

function addVersion(list: HTMLElement, version: FileVersion, openCopy: () => void): void {
  const { kind, savedAt, summary, changes } = version
  const time = new Date(savedAt).toLocaleString([], { dateStyle: 'medium', timeStyle: 'medium' })
  const item = add(list, 'li')
  const details = add(item, 'details')
  const head = add(details, 'summary')
  add(head, 'strong', kind === 'unsaved' ? `${time}, not saved` : time)
  add(head, 'p', summary)
  for (const { title, lines } of changes) {
    add(details, 'h3', title)
    for (const line of lines) add(details, 'pre', line).dataset['sign'] = line.charAt(0)
  }
  const button = add(item, 'button', 'Open as copy')
  button.className = 'jp-mod-styled jp-mod-accept'
  button.ariaLabel = `Open as copy: ${time}`
  button.addEventListener('click', openCopy)
}

function add(parent: HTMLElement, tag: string, textContent = ''): HTMLElement {
  return parent.appendChild(Object.assign(document.createElement(tag), { textContent }))
}
