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
