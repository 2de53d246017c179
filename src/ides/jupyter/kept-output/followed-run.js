/** Shows a run in its cell from what the server has recorded, because the kernel does not send it to this page. */
class FollowedRun {
  /** The version of the run that the cell shows. */
  version = 0
  isRunning = true
  hasEnded = false
  hasBegun = false
  /** The user has restarted the kernel, so the cell belongs to the user again. */
  isClosed = false
  #pieces = new Map()
  #shown
  #prompt

  /** `views` returns the widgets of the cell. */
  constructor(id, cell, views) {
    this.id = id
    this.cell = cell
    this.views = views
  }

  /** Returns the outputs for a list of `[id, output]`, in which unchanged pieces have no output. */
  join(pieces) {
    this.#pieces = new Map(pieces.map(([id, output]) => [id, output ?? this.#pieces.get(id)]))
    const outputs = []
    for (const output of this.#pieces.values()) {
      const last = outputs.at(-1)
      if (output.name === undefined || last?.name !== output.name) outputs.push(output)
      else outputs[outputs.length - 1] = { ...last, text: last.text + output.text }
    }
    return outputs
  }

  /** `kernel` is the page's connection to the kernel of the run, if it has one. */
  show(run, outputs, kernel) {
    const isNewPrompt = this.#shown === undefined || run.prompt?.header.msg_id !== this.#prompt
    if (isNewPrompt) this.#removePrompts(kernel)
    this.version = run.version
    this.isRunning = run.isRunning
    this.hasEnded = !run.isRunning
    this.hasBegun = run.count !== null || outputs.length > 0
    // A cell keeps its saved result while it waits, because the kernel may skip it.
    if (this.hasBegun) {
      this.#showOutputs(outputs)
      this.cell.executionCount = run.isRunning ? null : run.count
    }
    this.cell.executionState = run.isRunning ? 'running' : 'idle'
    if (isNewPrompt && run.prompt && kernel) {
      this.#prompt = run.prompt.header.msg_id
      kernel.hasPendingInput = true
      this.views()[0]?.outputArea.onInputRequest(run.prompt, kernel)
    }
  }

  end(kernel) {
    if (!this.isRunning) return
    this.isRunning = false
    if (this.cell.isDisposed) return
    this.cell.executionState = 'idle'
    this.#removePrompts(kernel)
  }

  /** Replaces as little as possible, because plots and widgets lose their state when they are drawn again. */
  #showOutputs(outputs) {
    const model = this.cell.outputs
    const continues =
      this.#shown?.length === model.length &&
      this.#shown.every(({ output_type: type, name }, at) => {
        return type === outputs[at]?.output_type && name === outputs[at].name
      })
    if (!continues) model.clear()
    // The output comes from the user's own kernel.
    this.cell.trusted = true
    for (const [at, output] of outputs.entries()) {
      const shown = continues ? this.#shown[at] : undefined
      if (shown === undefined) model.add(output)
      else if (output.name ? output.text !== shown.text : output !== shown) model.set(at, output)
    }
    this.#shown = outputs
  }

  #removePrompts(kernel) {
    this.#prompt = undefined
    for (const { outputArea } of this.views()) {
      for (const widget of outputArea.widgets.filter((each) => each.hasClass(PROMPT))) {
        widget.dispose()
        if (kernel) kernel.hasPendingInput = false
      }
    }
  }
}

const PROMPT = 'jp-OutputArea-stdin-item'

/** Decides which of the server's runs a page lacks, and shows them. */
class Follower {
  #parts

  constructor(parts) {
    this.#parts = parts
  }

  /** Shows a run if the page lacks some of it. Returns false if the run fits no cell of this page. */
  async apply(run, { page, runs, isFirst, isCurrent }) {
    const { context, request } = this.#parts
    const isOwn = run.page === page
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
    const kernel = context.sessionContext.session?.kernel
    followed.show(run, followed.join(pieces), kernel?.id === run.kernel ? kernel : undefined)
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
    const views = [...this.#parts.panels].flatMap((panel) => panel.content?.widgets ?? [])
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
