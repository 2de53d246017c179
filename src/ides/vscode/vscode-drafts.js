// Part of Atelier's extension of VS Code, after vscode-extension.js. VS Code keeps unsaved changes on the server, so it
// cannot keep those that a user types after the session has stopped. This part keeps them in the browser until the server
// responds, and puts them back when the page has loaded again.

const {
  NotebookCellData,
  NotebookEdit,
  NotebookRange,
  Range,
  workspace,
  WorkspaceEdit,
} = require('vscode')

/** Changes within this time are stored together, in ms. */
const STORE_MS = 200
/** After this time without changes, VS Code has sent its own backup to the server, in ms. */
const BACKUP_MS = 5000
const DRAFT_KEPT_MS = 30 * 86_400_000
const DRAFT_SCHEMES = new Set(['file', 'vscode-remote', 'untitled'])

/** The changed documents that are not stored yet. */
const unstored = new Set()
/** The timers that delete drafts, by document. */
const releases = new WeakMap()
/** When each file was last changed on the server, as far as this page knows. */
const fileTimes = new WeakMap()
let draftsDatabase

/** Starts to keep drafts, and restores those of this session. Returns the subscriptions. */
function keepDrafts() {
  void restoreDrafts()
  for (const each of [...workspace.textDocuments, ...workspace.notebookDocuments]) noteTime(each)
  return [
    workspace.onDidOpenTextDocument(noteTime),
    workspace.onDidSaveTextDocument(noteTime),
    workspace.onDidChangeTextDocument(({ document }) => noteChange(document)),
    workspace.onDidCloseTextDocument(noteChange),
    workspace.onDidOpenNotebookDocument(noteTime),
    workspace.onDidSaveNotebookDocument(noteTime),
    workspace.onDidChangeNotebookDocument(({ notebook }) => noteChange(notebook)),
    workspace.onDidCloseNotebookDocument(noteChange),
  ]
}

function noteTime(document) {
  if (document.isUntitled || !DRAFT_SCHEMES.has(document.uri.scheme)) return
  void timeOf(document.uri).then((time) => time !== undefined && fileTimes.set(document, time))
}

function noteChange(document) {
  if (!DRAFT_SCHEMES.has(document.uri.scheme)) return
  if (unstored.size === 0) setTimeout(storeDrafts, STORE_MS)
  unstored.add(document)
  clearTimeout(releases.get(document))
  releases.set(
    document,
    setTimeout(() => release(document), BACKUP_MS),
  )
}

/** Writes the drafts of all changed documents. */
async function storeDrafts() {
  const documents = [...unstored]
  unstored.clear()
  await withDrafts((drafts) => {
    for (const document of documents) {
      if (document.isDirty && !document.isClosed) drafts.put(draftOf(document), keyOf(document.uri))
      else drafts.delete(keyOf(document.uri))
    }
  })
}

/** Deletes a draft if the server responds. An old draft must not replace what the user writes later in another browser. */
async function release(document) {
  const { version } = document
  const folder = workspace.workspaceFolders?.[0]?.uri
  const time = await timeOf(document.isUntitled ? folder : document.uri)
  if (time === undefined) return
  fileTimes.set(document, time)
  if (document.version === version) await withDrafts((drafts) => drafts.delete(keyOf(document.uri)))
}

function draftOf(document) {
  const { uri, notebookType, languageId } = document
  const facts = {
    session: SESSION,
    uri: String(uri),
    at: Date.now(),
    time: fileTimes.get(document),
  }
  if (notebookType === undefined) return { ...facts, languageId, text: document.getText() }
  const cells = document.getCells().map(({ kind, metadata, document: cell }) => ({
    kind,
    metadata,
    languageId: cell.languageId,
    text: cell.getText(),
  }))
  return { ...facts, notebookType, cells }
}

async function restoreDrafts() {
  for (const draft of await withDrafts((drafts) => drafts.getAll())) {
    const isOwn = draft.session === SESSION
    if (isOwn || Date.now() - draft.at > DRAFT_KEPT_MS) {
      try {
        if (isOwn) await restoreDraft(draft)
        // A restored document that differs from its file has a new draft by now, or gets one.
        await withDrafts((drafts) => {
          const key = [draft.session, draft.uri]
          const stored = drafts.get(key)
          stored.onsuccess = () => stored.result?.at === draft.at && drafts.delete(key)
        })
      } catch (error) {
        const name = nameOf(Uri.parse(draft.uri))
        void window.showErrorMessage(
          `Your changes to ${name} could not be restored. ${error.message}`,
        )
      }
    }
  }
}

/** Puts a draft into its editor. If its file has changed or is gone, the draft opens beside it. */
async function restoreDraft(draft) {
  const uri = Uri.parse(draft.uri)
  const isUntitled = uri.scheme === 'untitled'
  const time = isUntitled ? undefined : await timeOf(uri)
  const exists = isUntitled || time !== undefined
  const kind = draft.cells === undefined ? TEXT_DRAFTS : NOTEBOOK_DRAFTS
  const document = exists ? await kind.open(uri) : undefined
  if (document !== undefined && contentOf(draftOf(document)) === contentOf(draft)) return
  const isCurrent = isUntitled || (exists && time === (draft.time ?? time))
  const target = isCurrent ? document : await kind.create(draft)
  if (!(await workspace.applyEdit(kind.edit(target, draft)))) throw new Error('It is read-only.')
  await kind.show(target)
  if (isCurrent) return
  void window.showWarningMessage(
    `${nameOf(uri)} has changed on the server. Your unsaved version is open as ${nameOf(target.uri)}.`,
  )
}

const TEXT_DRAFTS = {
  open: (uri) => workspace.openTextDocument(uri),
  create: ({ languageId }) => workspace.openTextDocument({ language: languageId }),
  show: (document) => window.showTextDocument(document, { preview: false }),
  edit(document, { text }) {
    const edit = new WorkspaceEdit()
    edit.replace(document.uri, new Range(0, 0, document.lineCount, 0), text)
    return edit
  },
}

const NOTEBOOK_DRAFTS = {
  open: (uri) => workspace.openNotebookDocument(uri),
  create: ({ notebookType }) => workspace.openNotebookDocument(notebookType),
  show: (notebook) => window.showNotebookDocument(notebook, { preview: false }),
  edit(notebook, { cells }) {
    const known = notebook.getCells()
    const restored = cells.map(({ kind, text, languageId, metadata }) => {
      // Outputs come from the server, so the notebook has them already.
      const same = known.find((cell) => cell.document.getText() === text)
      const old = known.find((cell) => metadata?.id && cell.metadata.id === metadata.id) ?? same
      return Object.assign(new NotebookCellData(kind, text, languageId), {
        metadata,
        outputs: [...(old?.outputs ?? [])],
        executionSummary: old?.executionSummary,
      })
    })
    const edit = new WorkspaceEdit()
    edit.set(notebook.uri, [
      NotebookEdit.replaceCells(new NotebookRange(0, known.length), restored),
    ])
    return edit
  },
}

function contentOf({ text, cells }) {
  return text ?? JSON.stringify(cells.map((cell) => [cell.kind, cell.text]))
}

function keyOf(uri) {
  return [SESSION, String(uri)]
}

function nameOf({ path }) {
  return path.split('/').at(-1)
}

/** Returns the modification time of a file on the server; undefined if the file or the connection is gone. */
async function timeOf(uri) {
  try {
    return (await workspace.fs.stat(uri)).mtime
  } catch {
    return undefined
  }
}

/** Runs a transaction on the drafts of this browser, and returns the result of the request that `use` returns. */
async function withDrafts(use) {
  draftsDatabase ??= new Promise((resolve, reject) => {
    const opening = indexedDB.open('atelier-vscode')
    opening.onupgradeneeded = () => opening.result.createObjectStore('drafts')
    opening.onsuccess = () => resolve(opening.result)
    opening.onerror = () => reject(opening.error)
  })
  const transaction = (await draftsDatabase).transaction('drafts', 'readwrite')
  const request = use(transaction.objectStore('drafts'))
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(request?.result)
    transaction.onabort = () => reject(transaction.error)
  })
}
