const ASK_EVERY_MS = 1000
const DRAFT_EVERY_MS = 300
const OUTPUT_MESSAGE = /^(stream|(update_)?display_data|execute_result|error|clear_output)$/

/** Tells the server what one open notebook runs and has not saved, and gets the output that the page has missed. */
class NotebookRuns {
  /** The panels that show the notebook. */
  panels = new Set()
  #parts
  /** Names this page until it loads the file again. */
  #page
  #draft
  #follower
  #since = 0
  /** Why the server must be asked next, if at all. */
  #reason
  #isAsking = false
  #isSending = false
  #sendMs = 0
  #queue = Promise.resolve()

  constructor(parts) {
    this.#parts = parts
    this.#follower = new Follower({ ...parts, panels: this.panels })
  }

  start() {
    const { context } = this.#parts
    const { sessionContext } = context
    const save = context.save.bind(context)
    const revert = context.revert.bind(context)
    context.save = async () => {
      await this.#catchUp('save').catch(() => undefined)
      await this.#draft.whileSaving(save, () => context.contentsModel.hash)
      void this.#onChange()
    }
    // The server's hooks get these options, also those of "Save As".
    const createSaveOptions = context._createSaveOptions.bind(context)
    context._createSaveOptions = () => ({ ...createSaveOptions(), atelier: this.#markSave() })
    context.revert = async () => {
      await Promise.race([this.#leave('reload'), pause(TIMEOUT_MS.runs)])
      await revert()
      this.#onLoad()
    }
    const onHide = () => void this.#sendDraft(true).catch(() => undefined)
    // The browser may ask whether to leave, which gives a large draft time.
    const onLeaving = () => void this.#sendDraft().catch(() => undefined)
    window.addEventListener('pagehide', onHide)
    window.addEventListener('beforeunload', onLeaving)
    context.model.contentChanged.connect(() => void this.#onChange())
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
    sessionContext.iopubMessage.connect((_, { header, parent_header: parent }) => {
      if (header.msg_type === 'execute_input') {
        for (const run of this.#draft.runs.values()) run.hasBegun ||= run.id === parent.msg_id
      }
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
    void offerVersions(this.#parts, this)
  }

  get page() {
    return this.#page
  }

  get isUntouched() {
    return this.#draft.isUntouched()
  }

  /** Shows the unsaved version that the server gives to this page. */
  async recover(answer) {
    try {
      this.#draft.recover((await answer).notebook)
    } catch (error) {
      // The server may have given the version to this page, whose drafts must then not replace it.
      this.#page = newName()
      throw error
    }
    this.#since = 0
    this.#ask('return')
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

  /** Sends the draft soon, and one at a time. Large drafts leave the network mostly free. */
  async #onChange() {
    if (this.#isSending) return
    this.#isSending = true
    await pause(Math.min(Math.max(DRAFT_EVERY_MS, 3 * this.#sendMs), 10 * ASK_EVERY_MS))
    const began = performance.now()
    const isSent = await this.#sendDraft().catch(() => undefined)
    this.#isSending = false
    if (isSent === false) return
    this.#sendMs = performance.now() - began
    // The answer leads here again.
    this.#ask('routine')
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
      const run = { id: future.msg.header.msg_id, isRunning: true }
      // Without a reply, the cell was removed or its kernel is gone.
      const onEnd = (reply) => {
        run.isRunning = false
        if (reply)
          Object.assign(run, { hasEnded: true, repliedCount: reply.content.execution_count })
        this.#ask('routine')
      }
      future.done.then(onEnd, () => onEnd())
      this.#draft.show(metadata.cellId, run)
      void this.#onChange()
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
      const has = await this.#follower.apply(run, {
        page,
        runs: draft.runs,
        isFirst: since === 0,
        isCurrent,
      })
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
    void this.#onChange()
    // JupyterLab gives up after two minutes without a network.
    if (this.#kernel?.connectionStatus === 'disconnected' && news.running.length > 0) {
      this.#kernel.reconnect().catch(() => undefined)
    }
    return news.isUnsaved
  }
}
