/** Compares the notebook of a page with its file, and describes it to tabs.py without the output that the server has. */
class Draft {
  /** The last run of each cell: one that this page has started, or a `FollowedRun`. */
  runs = new Map()
  /** The cells as they were loaded or saved, with the hash of that file. */
  saved
  /** The number and the summary of the last draft that the server has confirmed. */
  sent
  /** The page has closed the notebook or loads it again. */
  isClosed = false
  #model
  #saving
  #number = 0
  /** The runs that the user has seen and replaced, and that must not come back if the new run is skipped. */
  #replaced = []

  constructor(model, hash) {
    this.#model = model
    this.saved = { ...this.#snapshot(), hash }
  }

  #snapshot() {
    const cells = [...this.#model.cells]
    const places = new Map(cells.map((cell, at) => [cell.id, { at, revision: revisionOf(cell) }]))
    return { code: this.#code(), places }
  }

  /** Leaves out empty cells at the end, because running the last cell adds one. */
  #code() {
    const cells = Array.from(this.#model.cells, (cell) => [cell.id, cell.type, sourceOf(cell)])
    return JSON.stringify(cells.slice(0, cells.findLastIndex((cell) => cell[2] !== '') + 1))
  }

  /** Returns whether the page has no work of its own that a recovery would replace. */
  isUntouched() {
    return this.#code() === this.saved.code && [...this.runs.values()].every((run) => run.isForeign)
  }

  /** Shows an unsaved version. It counts as an unsaved change, even if only its output differs. */
  recover(notebook) {
    this.runs.clear()
    this.saved.code = undefined
    this.#model.fromJSON(notebook)
    this.#model.dirty = true
  }

  async whileSaving(save, hashAfterwards) {
    const saving = (this.#saving = this.#snapshot())
    const ended = [...this.runs.values()].filter(({ hasEnded }) => hasEnded)
    try {
      await save()
      this.saved = { ...saving, hash: hashAfterwards() }
      for (const run of ended) run.isSaved = true
    } finally {
      this.#saving = undefined
    }
  }

  show(cellId, run) {
    const former = this.runs.get(cellId)
    if (former?.hasEnded && (former.isForeign || former.isWithdrawn)) this.#replaced.push(former.id)
    this.runs.set(cellId, run)
  }

  /** Returns what the server needs to find a cell in the file, or undefined if the notebook has no such cell. */
  markOfRun(cellId) {
    const index = [...this.#model.cells].findIndex(({ id }) => id === cellId)
    const isSaved = this.#code() === (this.#saving ?? this.saved).code
    return index < 0 ? undefined : { index, isSaved, hash: this.saved.hash, number: this.#number }
  }

  /** Names the runs that a save contains, with their positions and whether they have ended. */
  markOfSave() {
    const mark = { shown: {}, places: {}, hash: this.saved.hash, number: ++this.#number }
    for (const [at, cell] of [...this.#model.cells].entries()) {
      const run = this.runs.get(cell.id)
      if (run === undefined || cell.type !== 'code') continue
      mark.shown[run.id] = run.hasEnded === true
      mark.places[run.id] = at
    }
    return mark
  }

  /** Gives the draft to `post`, and returns its promise. Returns undefined if the server needs no new draft. */
  send(post) {
    if (this.isClosed) return undefined
    const { saved } = this
    const cells = [...this.#model.cells]
    const draft = this.#outline(cells)
    if (!this.sent && !draft.isEdited && this.runs.size === 0) return undefined
    const summary = JSON.stringify(draft)
    if (summary === this.sent?.summary) return undefined
    for (const [at, entry] of draft.cells.entries()) {
      if (entry.isWhole) entry.cell = { ...cells[at].toJSON(), id: cells[at].id }
    }
    const number = ++this.#number
    return post({ ...draft, number }).then((answer) => {
      if (!(this.sent?.number > number)) this.sent = { number, summary }
      saved.isUnknown ||= answer?.hasAll === false
    })
  }

  #outline(cells) {
    const { code, places, hash, isUnknown } = this.saved
    const byId = new Map(cells.map((cell) => [cell.id, cell]))
    const withdrawn = [...this.#replaced]
    for (const [id, run] of this.runs) {
      const cell = byId.get(id)
      const hasResult = cell?.type === 'code' && (cell.executionCount || cell.outputs.length > 0)
      run.isWithdrawn = Boolean(run.hasEnded && run.hasBegun && !hasResult)
      if (run.isWithdrawn) withdrawn.push(run.id)
    }
    const entries = cells.map((each) => {
      const { id, type, sharedModel } = each
      const run = shows(each, this.runs.get(id)) ? this.runs.get(id) : undefined
      const revision = revisionOf(each)
      const isAsSaved = places.get(id)?.revision === revision
      const isWhole = isUnknown ? !run?.isRunning : !run && !isAsSaved
      const cell = {
        id,
        cell_type: type,
        source: sourceOf(each),
        metadata: sharedModel.getMetadata(),
      }
      const savedAt = isWhole ? undefined : places.get(id)?.at
      return {
        cell,
        run: run?.id,
        isRunning: run?.isRunning,
        savedAt,
        isAsSaved,
        isWhole,
        ...(isWhole && { revision }),
      }
    })
    // The state of widgets can be large, and changes only with a save.
    const metadata = { ...this.#model.metadata, widgets: undefined }
    const isEdited = this.#code() !== code
    return {
      cells: entries,
      metadata,
      nbformat_minor: this.#model.nbformatMinor,
      hash,
      isEdited,
      withdrawn,
    }
  }
}

/** Returns whether a cell has the output of this run. "Undo" can bring back the cell with an earlier result. */
function shows({ type, executionCount }, run) {
  if (type !== 'code' || run === undefined || run.isWithdrawn) return false
  return !executionCount || !run.repliedCount || executionCount === run.repliedCount
}

const revisions = new WeakMap()
let lastRevision = 0

/** Returns a number that changes with the outputs or attachments of a cell. */
function revisionOf(cell) {
  if (!revisions.has(cell)) {
    const renew = () => revisions.set(cell, ++lastRevision)
    const bulk = cell.outputs ?? cell.attachments
    bulk?.changed.connect(renew)
    renew()
  }
  return revisions.get(cell)
}

function sourceOf(cell) {
  return cell.sharedModel.getSource()
}
