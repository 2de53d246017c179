import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, rmSync } from 'node:fs'
import { geteuid } from 'node:process'
import type { Log } from '../../../log.ts'
import { replaceFile } from '../../../system/files/replace-file.ts'

const NFT_OPTIONS = { env: { PATH: '/usr/local/sbin:/usr/sbin:/sbin:/usr/bin' }, timeout: 20_000 }

/** The Launcher's own table of nftables. It stays in the kernel when the Launcher ends. */
export class FirewallTable {
  readonly #deps: { readonly file: string; readonly log: Log }
  readonly #table: string
  #loaded: { readonly chains: string; readonly listing: string } | undefined

  /** `file` gets a copy of the table, which the site's firewall can include. */
  constructor(deps: { readonly file: string; readonly log: Log }) {
    this.#deps = deps
    // Two Ateliers on one host must not replace each other's rules.
    this.#table = `table inet atelier_${createHash('sha256').update(deps.file).digest('hex').slice(0, 12)}`
  }

  /** Replaces the table in one step, unless the kernel has these chains. Without chains, removes it. Throws the reason of a failure. */
  async set(chains: string): Promise<void> {
    const { file, log } = this.#deps
    if (chains === '' && this.#loaded === undefined && !existsSync(file)) return
    if (chains === this.#loaded?.chains) {
      if (this.#loaded.listing === (await this.#list().catch(() => ''))) return
      log.warn({ file }, 'Another program has changed the rules for private ports; restoring them')
    }
    const script = this.#script(chains)
    await nft(script)
    try {
      if (chains === '') rmSync(file, { force: true })
      else replaceFile(file, script)
    } catch (error) {
      log.warn({ err: error, file }, 'Cannot write the copy of the rules for private ports')
    }
    this.#loaded = undefined
    if (chains !== '') this.#loaded = { chains, listing: await this.#list() }
  }

  /** Throws like `set`, but changes nothing. */
  async check(chains: string): Promise<void> {
    await nft('--check', this.#script(chains))
  }

  #list(): Promise<string> {
    return nft(`list ${this.#table}`)
  }

  #script(chains: string): string {
    // Deleting a missing table would fail.
    const removal = `add ${this.#table}\ndelete ${this.#table}\n`
    return chains === '' ? removal : `${removal}${this.#table} {\n${chains}}\n`
  }
}

async function nft(...args: readonly string[]): Promise<string> {
  if (geteuid?.() !== 0) throw new Error('The Launcher does not run as root.')
  return new Promise((resolve, reject) => {
    execFile('nft', args, NFT_OPTIONS, (error, stdout, stderr) => {
      if (error === null) resolve(stdout)
      else if (error.code === 'ENOENT') reject(new Error('The package nftables is not installed.'))
      else reject(new Error(`nft has failed (${stderr.split('\n', 1)[0] || 'no message'}).`))
    })
  })
}
