import type { SlurmCommands } from './commands.ts'

/** How long an address is remembered, in ms. */
const FRESH = 600_000

/** Finds the addresses of compute nodes: by a pattern of the site, else those by which Slurm itself reaches them. */
export class NodeAddresses {
  readonly #deps
  readonly #cache = new Map<
    string,
    { readonly addresses: readonly string[]; readonly at: number }
  >()

  /** In `pattern`, %n stands for the name of the node. */
  constructor(deps: { commands: SlurmCommands; pattern: string | undefined }) {
    this.#deps = deps
  }

  /** Returns the addresses of a node. The list is empty if Slurm does not answer. */
  async find(node: string): Promise<readonly string[]> {
    if (this.#deps.pattern !== undefined) return [this.#deps.pattern.replace('%n', () => node)]
    const known = this.#cache.get(node)
    if (known !== undefined && performance.now() - known.at < FRESH) return known.addresses
    const shown = await this.#deps.commands.run('scontrol', ['--oneliner', 'show', 'node', node])
    if (shown.kind !== 'done') return known?.addresses ?? []
    const addresses = parseAddresses(shown.stdout)
    this.#cache.set(node, { addresses, at: performance.now() })
    return addresses
  }
}

function parseAddresses(text: string): string[] {
  const [, address = ''] = / NodeAddr=(\S+)/.exec(text) ?? []
  return address === '' || address === '(null)' ? [] : [address]
}
