/** The server takes a page for gone after 10 s of silence. */
const SILENCE_MS = 12_000
const NEWER_FILE =
  'The file is newer: it has changed since this version was begun. If you open the unsaved version, the next save or autosave removes those changes. "Keep both" loses nothing.'
const DIALOG_STYLE = `
  .atelier-recovery .jp-Dialog-content { width: min(46rem, 96vw); max-width: 96vw; max-height: 90vh }
  .atelier-recovery .jp-Dialog-footerButtons { display: flex; flex-wrap: wrap; justify-content: flex-end; gap: 8px }
  .atelier-recovery .jp-Dialog-footerButtons button.jp-Dialog-button { margin: 0 }
  .atelier-recovery section { overflow: auto; min-height: 4em; padding: 0 8px 8px; border: 1px solid var(--jp-border-color1) }
  .atelier-recovery p { margin: 0 0 8px; overflow-wrap: anywhere }
  .atelier-recovery h3 { margin: 12px 0 4px; font-size: inherit }
  .atelier-recovery h4 { margin: 6px 0 2px; font-weight: normal; font-style: italic }
  .atelier-recovery pre { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; font: var(--jp-code-font-size) var(--jp-code-font-family) }
  .atelier-recovery [data-sign="+"] { background: #2ea04333 }
  .atelier-recovery [data-sign="-"] { background: #f8514933 }`

/** Lets the user decide about the unsaved versions that other pages have left. `tab` is the `NotebookRuns` of this page. */
async function offerVersions(parts, tab, mayWait = true) {
  const { context, request, notify, open, askUser } = parts
  const ask = (body) => request('unsaved', { path: context.path, page: tab.page }, body)
  try {
    const { versions = [], isPending } = (await ask()) ?? {}
    for (const version of versions) {
      if (context.isDisposed) return
      const choice = await askUser(context.path, version, tab.isUntouched)
      if (choice === undefined || context.isDisposed) continue
      const answer = ask({ version: version.id, choice })
      if (choice === 'unsaved') return await tab.recover(answer)
      const { path } = await answer
      if (path) open(path)
    }
    if (isPending && mayWait && versions.length === 0) {
      await pause(SILENCE_MS)
      if (!context.isDisposed) await offerVersions(parts, tab, false)
    }
  } catch (error) {
    notify(`Atelier cannot recover unsaved work of ${context.path} now: ${error.message}`)
  }
}

/**
 * Shows how an unsaved version differs from its file. Returns "saved", "unsaved" or "both", or undefined if the user
 * decides later. Without `mayReplace`, the page has work of its own, and cannot show the version instead.
 */
async function askAboutVersion(modules, path, { time, changes, isFileNewer }, mayReplace) {
  const [{ Dialog }, { Widget }] = await Promise.all(
    ['@jupyterlab/apputils', '@lumino/widgets'].map(async (name) => {
      const versions = Object.values(modules[name])
      return (await (versions.find(({ loaded }) => loaded) ?? versions.at(-1)).get())()
    }),
  )
  const body = new Widget()
  const add = (parent, tag, textContent = '') =>
    parent.appendChild(Object.assign(document.createElement(tag), { textContent }))
  const when = new Date(time).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
  add(body.node, 'style', DIALOG_STYLE)
  add(body.node, 'p', `Atelier has kept a version of ${path} from ${when} that was not saved.`)
  if (isFileNewer) add(add(body.node, 'p'), 'strong', NEWER_FILE)
  add(
    body.node,
    'p',
    'Lines with + are only in the unsaved version, and lines with - only in the saved one.',
  )
  const list = Object.assign(add(body.node, 'section'), { tabIndex: 0, ariaLabel: 'Differences' })
  for (const { title, lines, outputs } of changes) {
    add(list, 'h3', title)
    for (const line of lines) add(list, 'pre', `${line[0]} ${line.slice(1)}`).dataset.sign = line[0]
    for (const [at, text] of outputs.entries()) {
      if (text === '') continue
      add(list, 'h4', ['Saved output', 'Unsaved output'][at])
      add(list, 'pre', text.trim()).dataset.sign = '-+'[at]
    }
  }
  const openButton = isFileNewer ? Dialog.warnButton : Dialog.okButton
  const choices = new Map([
    [Dialog.cancelButton({ label: 'Decide later' }), undefined],
    [Dialog.warnButton({ label: 'Discard unsaved version' }), 'saved'],
    [Dialog.okButton({ label: 'Keep both', caption: 'Saves it as a second notebook' }), 'both'],
    ...(mayReplace ? [[openButton({ label: 'Open unsaved version' }), 'unsaved']] : []),
  ])
  const buttons = [...choices.keys()]
  // A user who is typing must not decide by accident.
  const dialog = new Dialog({
    title: 'This notebook has an unsaved version',
    body,
    buttons,
    defaultButton: 0,
  })
  dialog.addClass('atelier-recovery')
  const { button } = await dialog.launch().catch(() => ({}))
  return choices.get(buttons.find(({ label }) => label === button?.label))
}
