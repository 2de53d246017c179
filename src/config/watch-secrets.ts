import { unwatchFile, watchFile } from 'node:fs'
import { type Config, ConfigError } from '../config.ts'
import type { LiveConfig, ReloadReport } from './live-config.ts'
import { withValue } from './reload.ts'
import { readSecret, type SecretFile } from './secret-files.ts'

/** Polling also notices how Kubernetes replaces a secret: it changes a link above the file. */
const POLL_MS = 2000

/** Applies the new content of files with secrets, because programs rotate these without a reload. */
export class SecretWatch {
  #files: readonly SecretFile[] = []
  #stops: readonly (() => void)[] = []
  #apply: ((file: SecretFile) => void) | undefined

  /** Takes the files of a configuration that was just read. */
  follow(files: readonly SecretFile[]): void {
    for (const stop of this.#stops) stop()
    this.#files = files
    const apply = this.#apply
    if (apply === undefined) return
    this.#stops = files.map((secretFile) => {
      const onChange = () => apply(secretFile)
      watchFile(secretFile.file, { interval: POLL_MS, persistent: false }, onChange)
      return () => unwatchFile(secretFile.file, onChange)
    })
  }

  /** Starts to watch. Only the secrets change: other edits of the configuration wait for a reload. */
  start(live: LiveConfig, report: (reports: readonly ReloadReport[]) => void): void {
    this.#apply = (file) => report(live.reload(() => withSecret(live.config, file)))
    this.follow(this.#files)
  }
}

/** Returns the configuration with the current content of a file. Throws a ConfigError without that content. */
function withSecret(config: Config, { path, file }: SecretFile): Config {
  const outcome = readSecret(file, config.node.user)
  const next = 'secret' in outcome ? withValue(config, path, outcome.secret) : undefined
  if (next !== undefined) return next
  const problem = 'says' in outcome ? outcome.says : `names ${file}, whose content is invalid`
  throw new ConfigError([`${path.join('.')}_file: ${problem}`])
}
