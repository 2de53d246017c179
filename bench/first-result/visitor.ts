import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { chmodSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Workplace } from '../workplace.ts'

/** The Linux account of the user of one contender. Its home is in the workplace. */
export class Visitor {
  readonly name = `bench-${randomBytes(4).toString('hex')}`
  readonly home: string

  private constructor(workplace: Workplace) {
    this.home = join(workplace.directory, this.name)
  }

  /** Creates an account, which is removed with the workplace. Needs root. */
  static create(workplace: Workplace): Visitor {
    const visitor = new Visitor(workplace)
    const { name, home } = visitor
    chmodSync(workplace.directory, 0o755)
    execFileSync('useradd', ['--create-home', '--home-dir', home, '--shell', '/bin/bash', name])
    workplace.onClear(() => spawnSync('userdel', ['--force', name]))
    return visitor
  }

  /** Removes all that earlier sessions have left in the home, as for a new user. */
  emptyHome(): void {
    const skeleton = readdirSync('/etc/skel')
    this.#remove(readdirSync(this.home).filter((name) => !skeleton.includes(name)))
  }

  /** Removes the last notebook and JupyterLab's default layout, so that every visit begins at the launcher. */
  closeDocuments(): void {
    this.#remove(['Untitled.ipynb', '.ipynb_checkpoints', '.jupyter/lab/workspaces'])
  }

  #remove(names: readonly string[]): void {
    for (const name of names) {
      rmSync(join(this.home, name), { recursive: true, force: true, maxRetries: 5 })
    }
  }
}
