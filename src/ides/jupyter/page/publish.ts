// Opens Atelier's dialog that publishes the open file, or the file or folder that is selected in the file browser.
import type * as dialogs from './dialogs.ts'
import type { App, AppUtils, FileBrowsers } from './jupyterlab.ts'

// From page-api.js.
declare function publishDialogAddress(path: string): string
// From dialogs.ts.
declare const dialogsScript: typeof dialogs

export function addPublishCommands(app: App, utils: AppUtils, browsers: FileBrowsers | null): void {
  const addCommand = (id: string, findPath: () => string | undefined) =>
    app.commands.addCommand(id, {
      label: 'Publish…',
      isEnabled: () => findPath() !== undefined,
      async execute() {
        const path = findPath()
        if (path === undefined) return
        const reason = 'Atelier publishes what is saved.'
        await dialogsScript
          .saveAndOpen(app, utils, { path, reason, toAddress: publishDialogAddress })
          .catch(dialogsScript.reporter(utils))
      },
    })

  addCommand('atelier:publish', () => app.shell.currentWidget?.context?.path)
  addCommand('atelier:publish-selected', () => {
    const items = Array.from(browsers?.tracker.currentWidget?.selectedItems() ?? [])
    return items.length === 1 ? items[0]?.path : undefined
  })
  // The rank puts the item after "Copy Shareable Link".
  const selector = '.jp-DirListing-item[data-isdir]'
  app.contextMenu.addItem({ command: 'atelier:publish-selected', selector, rank: 15.5 })
}
