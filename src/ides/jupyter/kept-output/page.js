// Runs in the pages of JupyterLab 4 and Jupyter Notebook 7 as a prebuilt extension, with the scripts beside it. It is the
// other half of keeper.py, which explains the design.

const ASK_EVERY_MS = 1000
const DRAFT_EVERY_MS = 300
/** The server takes a page for gone after 10 s of silence. */
const SILENCE_MS = 12_000
/** A request that started before the laptop slept may never end, and saving waits for it. */
const TIMEOUT_MS = { runs: 15_000, other: 120_000 }
/** Browsers finish only requests of up to 64 KiB after a page has closed. */
const KEEPALIVE_BYTES = 60_000
const OUTPUT_MESSAGE = /^(stream|(update_)?display_data|execute_result|error|clear_output)$/

/** Keeps one open notebook up to date with the runs that the server has recorded. */
class NotebookRuns {
  /** The panels that show the notebook. */
  panels = new Set()
  #parts
  /** Names this page until it loads the file again. */
  #page
  #draft
  #since = 0
  /** Why the server must be asked next, if at all. */
  #reason
  #isAsking = false
  #isSending = false
  #queue = Promise.resolve()

  constructor(parts) {
    this.#parts = parts
  }

  start() {
    const { context } = this.#parts
    const { sessionContext } = context
    const save = context.save.bind(context)
    const revert = context.revert.bind(context)
    context.save = async () => {
      await this.#catchUp('save').catch(() => undefined)
      await this.#draft.whileSaving(save, () => context.contentsModel.hash)
      this.#onChange()
    }
    // The server's hooks get these options, also those of "Save As".
    const createSaveOptions = context._createSaveOptions.bind(context)
    context._createSaveOptions = () => ({ ...createSaveOptions(), atelier: this.#markSave() })
    context.revert = async () => {
      await Promise.race([this.#leave('discard'), pause(TIMEOUT_MS.runs)])
      await revert()
      this.#onLoad()
    }
    const onHide = () => void this.#sendDraft(true).catch(() => undefined)
    // The browser may ask whether to leave, which gives a large draft time.
    const onLeaving = () => void this.#sendDraft().catch(() => undefined)
    window.addEventListener('pagehide', onHide)
    window.addEventListener('beforeunload', onLeaving)
    context.model.contentChanged.connect(() => this.#onChange())
    context.disposed.connect(() => {
      window.removeEventListener('pagehide', onHide)
      window.removeEventListener('beforeunload', onLeaving)
      void this.#leave(context.model.dirty ? 'discard' : 'leave')
    })
    this.#markRuns(sessionContext.session?.kernel)
    sessionContext.kernelChanged.connect((_, { newValue }) => {
      this.#markRuns(newValue)
      this.#ask('return')
    })
    sessionContext.connectionStatusChanged.connect(() => this.#ask('return'))
    sessionContext.iopubMessage.connect((_, { header }) => {
      if (this.#draft.runs.size > 0 && OUTPUT_MESSAGE.test(header.msg_type)) this.#ask('routine')
    })
    sessionContext.statusChanged.connect((_, status) => {
      // If the kernel has died, the second status follows the first one.
      if (status !== 'restarting' && status !== 'autorestarting') return
      for (const run of this.#draft.runs.values()) {
        run.isClosed = status === 'restarting'
        run.hasEnded ||= run.isClosed
        run.end?.(this.#kernel)
      }
    })
    this.#onLoad()
    void this.#offerVersions()
  }

  get #kernel() {
    return this.#parts.context.sessionContext.session?.kernel
  }

  #onLoad() {
    const { model, contentsModel } = this.#parts.context
    this.#page = newName()
    this.#draft = new Draft(model, contentsModel.hash)
    this.#since = 0
    this.#ask('return')
  }

  /** Lets the user decide about the unsaved versions that other pages have left. */
  async #offerVersions(mayWait = true) {
    const { context, request, notify, open, askUser } = this.#parts
    const ask = (body) => request('unsaved', { path: context.path, page: this.#page }, body)
    try {
      const { versions = [], isPending } = (await ask()) ?? {}
      for (const version of versions) {
        if (context.isDisposed) return
        const choice = await askUser(context.path, version, this.#draft.isUntouched())
        const { path, notebook } = (choice && (await ask({ version: version.id, choice }))) ?? {}
        if (path) open(path)
        if (notebook) return this.#recover(notebook)
      }
      if (isPending && mayWait && versions.length === 0) {
        setTimeout(() => context.isDisposed || void this.#offerVersions(false), SILENCE_MS)
      }
    } catch (error) {
      notify(`Atelier cannot recover unsaved work of ${context.path} now: ${error.message}`)
    }
  }

  #recover(notebook) {
    this.#draft.recover(notebook)
    this.#since = 0
    this.#ask('return')
  }

  /** Tells the server that this page will not save its runs. Retries until the server knows it. */
  async #leave(reason) {
    const { context, request } = this.#parts
    const query = { path: context.path, hash: '', page: this.#page, since: this.#since, reason }
    this.#page = newName()
    this.#draft.isClosed = true
    for (;;) {
      try {
        return await request('runs', query)
      } catch {
        await pause(4 * ASK_EVERY_MS)
      }
    }
  }

  #markSave() {
    const { path } = this.#parts.context
    return { ...this.#draft.markOfSave(), path, page: this.#page, since: this.#since }
  }

  /** Sends the draft soon, and one at a time. */
  #onChange() {
    if (this.#isSending) return
    this.#isSending = true
    void pause(DRAFT_EVERY_MS)
      .then(() => this.#sendDraft())
      .catch(() => undefined)
      .then((isSent) => {
        this.#isSending = false
        if (isSent !== false) this.#ask('routine')
        if (isSent) this.#onChange()
      })
  }

  /** Returns whether there was a new draft. A page that leaves says so with its last draft, which must not come later. */
  async #sendDraft(isLeaving = false) {
    const { context, request } = this.#parts
    const query = { path: context.path, page: this.#page, since: this.#since }
    const send = (draft) => request('draft', query, { draft, isLeaving })
    const sending = this.#draft.send(send)
    if (!sending && isLeaving) await request('runs', { ...query, hash: '', reason: 'leave' })
    await sending
    return sending !== undefined
  }

  /** Adds to each run of a cell what the server needs to find that cell in the file. */
  #markRuns(kernel) {
    if (!kernel) return
    const { context } = this.#parts
    const execute = kernel.requestExecute.bind(kernel)
    kernel.requestExecute = (content, disposeOnDone, metadata) => {
      const mark = metadata?.cellId && this.#draft.markOfRun(metadata.cellId)
      if (!mark) return execute(content, disposeOnDone, metadata)
      const atelier = { ...mark, path: context.path, page: this.#page, since: this.#since }
      const future = execute(content, disposeOnDone, { ...metadata, atelier })
      const run = { id: future.msg.header.msg_id, isRunning: true, hasBegun: true }
      // Without a reply, the cell was removed or its kernel is gone.
      const onEnd = (reply) => {
        run.isRunning = false
        if (reply)
          Object.assign(run, { hasEnded: true, hasBegun: !/^abort/.test(reply.content.status) })
        this.#ask('routine')
      }
      future.done.then(onEnd, () => onEnd())
      this.#draft.show(metadata.cellId, run)
      this.#onChange()
      return future
    }
  }

  #ask(reason) {
    if (this.#reason !== 'return') this.#reason = reason
    if (!this.#isAsking) void this.#keepAsking()
  }

  async #keepAsking() {
    this.#isAsking = true
    while (this.#reason && !this.#parts.context.isDisposed) {
      const reason = this.#reason
      this.#reason = undefined
      try {
        const isUnsaved = await this.#catchUp(reason)
        const runs = [...this.#draft.runs.values()]
        if (isUnsaved || runs.some(({ isRunning }) => isRunning)) this.#reason ??= 'routine'
      } catch {
        this.#reason = 'return'
        await pause(4 * ASK_EVERY_MS)
      }
      await pause(ASK_EVERY_MS)
    }
    this.#isAsking = false
  }

  #catchUp(reason) {
    const done = this.#queue.then(() => this.#applyNews(reason))
    this.#queue = done.catch(() => undefined)
    return done
  }

  /** Returns true if the server has work of this page that the file lacks. It writes that if the page stops asking. */
  async #applyNews(reason) {
    const { context, request, notify } = this.#parts
    if (context.isDisposed) return false
    const { hash } = context.contentsModel
    const [page, since, draft] = [this.#page, this.#since, this.#draft]
    const [before, sent] = [new Map(draft.runs), draft.sent]
    const news = await request('runs', { path: context.path, hash, page, since, reason })
    if (news === undefined) return false
    if (news.notice) notify(news.notice)
    let hasAll = true
    for (const run of news.runs) {
      // The answer may be older than the page's last start of a cell, or than a recovery.
      const isCurrent = (id) =>
        page === this.#page &&
        since === this.#since &&
        (draft.runs.get(id) === before.get(id) || draft.runs.get(id) instanceof FollowedRun)
      const has = await this.#apply(run, since === 0, isCurrent)
      if (run.isMissed && !has) hasAll = false
    }
    if (page !== this.#page || since !== this.#since) return false
    this.#since = news.stamp
    for (const run of draft.runs.values()) {
      if (!news.running.includes(run.id)) run.end?.(this.#kernel)
    }
    // The file has changed only by output that this page shows now, so saving must not ask whether to overwrite it.
    if (hasAll && news.hash && news.hash !== hash && context.contentsModel.hash === hash) {
      context._updateContentsModel({ ...context.contentsModel, hash: news.hash })
      draft.saved.hash = news.hash
    }
    // The server has restarted, or has forgotten this page.
    if (sent === draft.sent && news.number < sent?.number) draft.sent = { number: 0 }
    this.#onChange()
    // JupyterLab gives up after two minutes without a network.
    if (this.#kernel?.connectionStatus === 'disconnected' && news.running.length > 0) {
      this.#kernel.reconnect().catch(() => undefined)
    }
    return news.isUnsaved
  }

  /** Shows a run if the page lacks some of it. Returns false if the run fits no cell of this page. */
  async #apply(run, isFirst, isCurrent) {
    const { context, request } = this.#parts
    const { runs } = this.#draft
    const isOwn = run.page === this.#page
    const [cellId, known] = [...runs].find(([, { id }]) => id === run.id) ?? []
    let followed = known
    if (!(known instanceof FollowedRun) || known.cell.isDisposed) {
      // The page has recovered a run that is its own and that it does not know.
      const isLacking = known
        ? run.isOrphan && (!known.hasEnded || run.isAway) && !known.isClosed && !known.isWithdrawn
        : isOwn || run.isMissed || (isFirst && run.isRunning && run.isForFile)
      if (!isLacking) return true
      const cell = this.#cellOf(run, cellId, isOwn)
      if (cell === undefined) return isOwn || known !== undefined
      if (!isCurrent(cell.id)) return true
      const other = known ? undefined : runs.get(cell.id)
      // The page's own result has no other place, unless the file has it.
      if (other && (isOwn || other.isRunning || !(other.isSaved || other instanceof FollowedRun)))
        return isOwn
      followed = new FollowedRun(run.id, cell, () => this.#viewsOf(cell))
      followed.isForeign = !isOwn && !known
      runs.set(cell.id, followed)
      const futures = followed.views().flatMap(({ outputArea }) => outputArea.future ?? [])
      for (const future of futures) future.dispose()
      // JupyterLab then marks the cell as idle, which must come before its new state.
      if (futures.length > 0) await nextTask()
    }
    if (followed.isClosed || followed.version >= run.version) return true
    const query = { path: context.path, run: run.id, since: followed.version }
    const pieces = run.isEmpty ? [] : await request('outputs', query)
    if (pieces === undefined) return false
    const { cell } = followed
    const isFollowed = !cell.isDisposed && runs.get(cell.id) === followed
    if (!isFollowed || !isCurrent(cell.id) || followed.isClosed) return true
    const { dirty } = context.model
    const kernel = this.#kernel?.id === run.kernel ? this.#kernel : undefined
    followed.show(run, followed.join(pieces), kernel)
    // The server saves the runs of other pages. If both pages saved them, one would find the file changed.
    if (followed.isForeign) context.model.dirty = dirty
    return true
  }

  /** Finds the cell of a run, whose id the page may know. Notebooks before format 4.5 get new ids in each page. */
  #cellOf(run, knownId, isOwn) {
    const { cells, nbformatMinor } = this.#parts.context.model
    const all = [...cells]
    const same = all.find(({ id, type }) => id === (knownId ?? run.cell) && type === 'code')
    const fits = (cell) => cell.type === 'code' && cell.sharedModel.getSource() === run.code
    if (knownId || nbformatMinor >= 5 || same)
      return same && (knownId || isOwn || fits(same)) ? same : undefined
    const distance = (cell) => Math.abs(all.indexOf(cell) - run.index)
    return all.filter(fits).toSorted((a, b) => distance(a) - distance(b))[0]
  }

  #viewsOf(cell) {
    const views = [...this.panels].flatMap((panel) => panel.content?.widgets ?? [])
    return views.filter(({ model }) => model === cell)
  }
}

/** Waits until all settled promises are handled. A timer would take a second in a hidden tab. */
function nextTask() {
  const { port1, port2 } = new MessageChannel()
  port2.postMessage('')
  port1.start()
  return new Promise((resolve) => port1.addEventListener('message', resolve))
}

function newName() {
  return Math.random().toString(36).slice(2)
}

function pause(ms) {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/** Asks the server. Returns undefined if it does not know the run or version, or does not keep output at all. */
async function requestFrom({ baseUrl, init }, what, query, content) {
  const url = `${baseUrl}api/atelier/${what}?${new URLSearchParams(query).toString()}`
  const body = content && new TextEncoder().encode(JSON.stringify(content))
  const response = await fetch(url, {
    ...init,
    ...(body && { method: 'POST', body }),
    keepalive: content?.isLeaving ? body.length < KEEPALIVE_BYTES : query.reason === 'leave',
    signal: AbortSignal.timeout(TIMEOUT_MS[what] ?? TIMEOUT_MS.other),
  })
  if (response.status === 404) return undefined
  const answer = await response.json()
  if (!response.ok) throw new Error(answer.message ?? `${url} answered ${response.status}.`)
  return answer
}

function activate({ commands, docRegistry, serviceManager }) {
  const notebooks = new WeakMap()
  const request = (...parts) => requestFrom(serviceManager.serverSettings, ...parts)
  const open = (path) => void commands.execute('docmanager:open', { path })
  const askUser = (...question) => askAboutVersion(shared, ...question)
  const notify = (message) => {
    const notice = { message, type: 'warning', options: { autoClose: false } }
    void commands.execute('apputils:notify', notice)
  }
  docRegistry.addWidgetExtension('Notebook', {
    createNew(panel, context) {
      if (!notebooks.has(context)) {
        const runs = new NotebookRuns({ context, request, notify, open, askUser })
        notebooks.set(context, runs)
        void context.ready.then(() => {
          const isFileOfServer = context.path === context.localPath && context.contentsModel.hash
          // With other internals, the server could not tell which runs were saved. It then records none.
          const fits = context._createSaveOptions && context._updateContentsModel
          if (isFileOfServer && fits && !context.model.collaborative) runs.start()
        })
      }
      const { panels } = notebooks.get(context)
      panels.add(panel)
      panel.disposed.connect(() => panels.delete(panel))
    },
  })
}

/** The modules that JupyterLab shares with its extensions. */
let shared = {}

window._JUPYTERLAB ??= {}
window._JUPYTERLAB['atelier-output'] = {
  init: async (scope) => void (shared = scope),
  get: async () => () => ({
    __esModule: true,
    default: [{ id: 'atelier-output:plugin', autoStart: true, activate }],
  }),
}
