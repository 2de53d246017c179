// The part of jupyter-extension.js about the dialog "File Changed". Autosave opens it while the user types, and JupyterLab
// focuses "Overwrite", so the next space would replace a colleague's work.

/** Makes "Cancel" the default of that dialog, and focuses its text, where typing chooses nothing. */
function guardFileChanged({ Dialog }) {
  Dialog.tracker.widgetAdded.connect((_, dialog) => {
    const buttons = dialog._buttons ?? []
    // Labels depend on the language.
    const offers = (action) => buttons.some(({ actions }) => actions?.includes(action))
    const text = dialog.node.querySelector('.jp-Dialog-body')
    if (!offers('overwrite') || !offers('revert') || text === null) return
    text.tabIndex = -1
    dialog._defaultButton = buttons.findIndex(({ accept }) => !accept)
    dialog._primary = text
    // Users who complete code with Tab would wander to "Overwrite".
    dialog.node.addEventListener('keydown', ({ key }) => /^\S$/u.test(key) && text.focus(), true)
  })
}
