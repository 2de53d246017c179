// Runs in the pages of JupyterLab 4 and Jupyter Notebook 7 as a prebuilt extension, with followed-run.js. It is the other
// half of keeper.py, which explains the design.

const ASK_EVERY_MS = 1000
/** A request that started before the laptop slept may never end, and saving waits for it. */
const TIMEOUT_MS = { runs: 15_000, outputs: 120_000 }
/** Keeps the URL of a question short. The next question names the rest. */
const MOST_WITHDRAWN = 50
const OUTPUT_MESSAGE = /^(stream|(update_)?display_data|execute_result|error|clear_output)$/

/** Keeps one open notebook up to date with the runs that the server has recorded. */
class NotebookRuns {
  /** The panels that show the notebook. */
  panels = new Set()
  #parts
  /** Names this page until it loads the file again. */
  #page
  /** The cells of the file with their sources, and the unsaved cells that this page has run. */
  #saved = []
  /** The last run that this page has started, and the run that it follows, by cell. */
  #own = new Map()
  #followed = new Map()
  #since = 0
  /** Why the server must be asked next, if at all. */
  #reason
  #isAsking = false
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
      const [page, cells] = [this.#page, this.#cells()]
      await save()
      // The user may have chosen to load the file instead.
      if (page === this.#page) this.#saved = cells
    }
    // The server's hooks get these options, also those of "Save As".
    const createSaveOptions = context._createSaveOptions.bind(context)
    context._createSaveOptions = () => ({ ...createSaveOptions(), atelier: this.#markSave() })
    context.revert = async () => {
      // The server first takes the page's unsaved code out of the file.
      await Promise.race([this.#leave('discard'), pause(TIMEOUT_MS.runs)])
      await revert()
      this.#onLoad()
    }
    const onHide = () => void this.#tell('leave').catch(() => undefined)
    window.addEventListener('pagehide', onHide)
    context.disposed.connect(() => {
      window.removeEventListener('pagehide', onHide)
      void this.#leave(context.model.dirty ? 'discard' : 'leave')
    })
    this.#markRuns(sessionContext.session?.kernel)
    sessionContext.kernelChanged.connect((_, { newValue }) => {
      this.#markRuns(newValue)
      this.#ask('return')
    })
    sessionContext.connectionStatusChanged.connect(() => this.#ask('return'))
    sessionContext.iopubMessage.connect((_, { header }) => {
      if (this.#own.size > 0 && OUTPUT_MESSAGE.test(header.msg_type)) this.#ask('routine')
    })
    sessionContext.statusChanged.connect((_, status) => {
      // If the kernel has died, the second status follows the first one.
      if (status !== 'restarting' && status !== 'autorestarting') return
      for (const followed of this.#followed.values()) {
        followed.isClosed = status === 'restarting'
        followed.end(this.#kernel)
      }
    })
    this.#onLoad()
  }

  get #kernel() {
    return this.#parts.context.sessionContext.session?.kernel
  }

  #cells() {
    const { cells } = this.#parts.context.model
    return Array.from(cells, (cell) => ({ id: cell.id, source: cell.sharedModel.getSource() }))
  }

  #onLoad() {
    this.#page = newName()
    this.#saved = this.#cells()
    this.#own.clear()
    this.#followed.clear()
    this.#since = 0
    this.#ask('return')
  }

  /** Tells the server that this page will not save its runs. Retries until the server knows it. */
  async #leave(reason) {
    const tell = this.#tell.bind(this, reason, this.#page, this.#since)
    this.#page = newName()
    for (;;) {
      try {
        return await tell()
      } catch {
        await pause(4 * ASK_EVERY_MS)
      }
    }
  }

  #tell(reason, page = this.#page, since = this.#since) {
    const { context, get } = this.#parts
    return get('runs', { path: context.path, hash: '', page, since, reason }, { keepalive: true })
  }

  /** Names the runs that a save contains, and whether they have ended. */
  #markSave() {
    const runs = [...this.#own.values(), ...this.#followed.values()]
    const shown = Object.fromEntries(runs.map(({ id, isRunning }) => [id, !isRunning]))
    return { path: this.#parts.context.path, page: this.#page, since: this.#since, shown }
  }

  /** Returns the runs of this page whose cells the user has deleted or cleared. */
  #withdrawnRuns() {
    const cells = new Map(Array.from(this.#parts.context.model.cells, (cell) => [cell.id, cell]))
    const withdrawn = []
    for (const [id, own] of this.#own) {
      const cell = cells.get(id)
      const hasEnded = !own.isRunning && !this.#followed.get(id)?.isRunning
      const hasResult = cell?.type === 'code' && (cell.executionCount || cell.outputs.length > 0)
      own.hadResult ||= hasResult
      const isGone = cell?.type !== 'code' || (hasEnded && own.hadResult && !hasResult)
      if (isGone && !own.isWithdrawn) withdrawn.push(own)
    }
    return withdrawn.slice(0, MOST_WITHDRAWN)
  }

  /** Adds to each run of a cell what the server needs to find that cell in the file. */
  #markRuns(kernel) {
    if (!kernel) return
    const { context } = this.#parts
    const execute = kernel.requestExecute.bind(kernel)
    kernel.requestExecute = (content, disposeOnDone, metadata) => {
      const place = metadata?.cellId && this.#placeOf(metadata.cellId)
      if (!place) return execute(content, disposeOnDone, metadata)
      const { path, contentsModel } = context
      const atelier = { ...place, path, hash: contentsModel.hash, page: this.#page }
      const future = execute(content, disposeOnDone, { ...metadata, atelier })
      const own = { id: future.msg.header.msg_id, isRunning: true }
      const onEnd = () => {
        own.isRunning = false
        this.#ask('routine')
      }
      future.done.then(onEnd, onEnd)
      this.#own.set(metadata.cellId, own)
      this.#followed.delete(metadata.cellId)
      this.#ask('routine')
      return future
    }
  }

  #placeOf(id) {
    const ids = Array.from(this.#parts.context.model.cells, (cell) => cell.id)
    if (!ids.includes(id)) return undefined
    this.#saved = this.#saved.filter((cell) => cell.source !== null || ids.includes(cell.id))
    const positions = new Map(this.#saved.map((cell, at) => [cell.id, at]))
    const above = ids.slice(0, ids.indexOf(id)).findLast((each) => positions.has(each))
    const index = positions.get(id) ?? (positions.get(above) ?? -1) + 1
    if (!positions.has(id)) this.#saved.splice(index, 0, { id, source: null })
    return { index, source: this.#saved[index].source }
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
        const runs = [...this.#own.values(), ...this.#followed.values()]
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

  /** Returns true if the server has runs of this page that no file has. It writes them if the page stops asking. */
  async #applyNews(reason) {
    const { context, get, notify } = this.#parts
    if (context.isDisposed) return false
    const { hash } = context.contentsModel
    const [page, since] = [this.#page, this.#since]
    const own = new Map(this.#own)
    const gone = this.#withdrawnRuns()
    const withdrawn = gone.map(({ id }) => id).join(' ')
    const news = await get('runs', { path: context.path, hash, page, since, reason, withdrawn })
    if (news === undefined) return false
    for (const run of gone) run.isWithdrawn = true
    if (news.notice) notify(news.notice)
    let hasAll = true
    for (const run of news.runs) {
      // The answer may be older than the page's last start of this cell.
      const isCurrent = () => page === this.#page && own.get(run.cell) === this.#own.get(run.cell)
      const has = !isCurrent() || (await this.#apply(run, since === 0, isCurrent))
      if (run.isMissed && !has) hasAll = false
    }
    if (page !== this.#page) return false
    this.#since = news.stamp
    for (const followed of this.#followed.values()) {
      if (!news.running.includes(followed.id)) followed.end(this.#kernel)
    }
    // The file has changed only by output that this page shows now, so saving must not ask whether to overwrite it.
    if (hasAll && news.hash && news.hash !== hash && context.contentsModel.hash === hash) {
      context._updateContentsModel({ ...context.contentsModel, hash: news.hash })
      for (const { cell, source, outputs } of news.runs) {
        // A restarted server does not know the code that its predecessor has written.
        const saved = outputs && this.#saved.find(({ id }) => id === cell)
        if (saved) saved.source = source
      }
    }
    // JupyterLab gives up after two minutes without a network.
    if (this.#kernel?.connectionStatus === 'disconnected' && news.running.length > 0) {
      this.#kernel.reconnect().catch(() => undefined)
    }
    return news.isUnsaved
  }

  /** Shows a run if the page lacks some of it. Returns false if the run fits no cell of this page. */
  async #apply(run, isFirst, isCurrent) {
    const { context, get } = this.#parts
    const isOwn = run.page === this.#page
    let followed = [...this.#followed.values()].find(({ id }) => id === run.id)
    if (followed === undefined) {
      const own = this.#own.get(run.cell)
      const isLacking = isOwn
        ? own?.id === run.id && run.isOrphan && (own.isRunning || run.isAway)
        : run.isMissed || (isFirst && run.isRunning)
      if (!isLacking) return true
      const cell = this.#cellOf(run, isOwn)
      if (cell === undefined || (!isOwn && this.#own.get(cell.id)?.isRunning)) return isOwn
      followed = new FollowedRun(run.id, cell, () => this.#viewsOf(cell))
      this.#followed.set(cell.id, followed)
      const futures = followed.views().flatMap(({ outputArea }) => outputArea.future ?? [])
      for (const future of futures) future.dispose()
      // JupyterLab then marks the cell as idle, which must come before its new state.
      if (futures.length > 0) await nextTask()
    }
    if (followed.isClosed || followed.version >= run.version) return true
    const query = { path: context.path, cell: run.cell, run: run.id, since: followed.version }
    const pieces = run.outputs || run.isEmpty ? [] : await get('outputs', query)
    if (pieces === undefined) return false
    const { cell } = followed
    const isFollowed = !cell.isDisposed && this.#followed.get(cell.id) === followed
    if (!isCurrent() || !isFollowed || followed.isClosed) return true
    const { dirty } = context.model
    const kernel = this.#kernel?.id === run.kernel ? this.#kernel : undefined
    followed.show(run, run.outputs ?? followed.join(pieces), kernel)
    // The server saves the runs of other pages. If both pages saved them, one would find the file changed.
    if (!isOwn) context.model.dirty = dirty
    return true
  }

  /** Finds the cell of a run. Notebooks before format 4.5 get new ids in each page. */
  #cellOf(run, isOwn) {
    const { cells, nbformatMinor } = this.#parts.context.model
    const fits = (cell) => {
      const source = cell.sharedModel.getSource()
      return cell.type === 'code' && (isOwn || source === run.code || source === run.source)
    }
    const all = [...cells]
    const same = all.find(({ id }) => id === run.cell)
    if (same || isOwn || nbformatMinor >= 5) return same && fits(same) ? same : undefined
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

/** Asks the server. Returns undefined if it does not know the run, or does not keep output at all. */
async function getFrom({ baseUrl, init }, what, query, options) {
  const url = `${baseUrl}api/atelier/${what}?${new URLSearchParams(query).toString()}`
  const signal = AbortSignal.timeout(TIMEOUT_MS[what])
  const response = await fetch(url, { ...init, ...options, signal })
  if (response.status === 404) return undefined
  if (!response.ok) throw new Error(`${url} answered ${response.status}.`)
  return response.json()
}

function activate({ commands, docRegistry, serviceManager }) {
  const notebooks = new WeakMap()
  const get = (...request) => getFrom(serviceManager.serverSettings, ...request)
  const notify = (message) => {
    const notice = { message, type: 'warning', options: { autoClose: false } }
    void commands.execute('apputils:notify', notice)
  }
  docRegistry.addWidgetExtension('Notebook', {
    createNew(panel, context) {
      if (!notebooks.has(context)) {
        const runs = new NotebookRuns({ context, get, notify })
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

window._JUPYTERLAB ??= {}
window._JUPYTERLAB['atelier-output'] = {
  init: async () => undefined,
  get: async () => () => ({
    __esModule: true,
    default: [{ id: 'atelier-output:plugin', autoStart: true, activate }],
  }),
}
