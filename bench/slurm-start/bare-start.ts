import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Account } from '../../src/system/accounts/accounts.ts'
import type { SlurmCluster } from '../../test/launcher/plugins/slurm/fixtures/slurm-cluster.ts'

/** Only bash knows the time without starting another program. */
const SCRIPT = `#!/bin/bash
echo "$EPOCHREALTIME" >"$1.new"
mv "$1.new" "$1"
`

/** Submits jobs without Atelier. Each writes the time when it starts into a file. */
export class BareStarts {
  readonly #slurm: SlurmCluster
  readonly #account: Account
  readonly #directory: string
  readonly #script: string
  #count = 0

  /** The account must be able to write into the directory. */
  constructor(slurm: SlurmCluster, account: Account, directory: string) {
    this.#slurm = slurm
    this.#account = account
    this.#directory = directory
    this.#script = join(directory, 'bare.sh')
    writeFileSync(this.#script, SCRIPT)
    chmodSync(this.#script, 0o755)
  }

  /** Returns the time from the call of sbatch until the script starts, in ms. */
  async measure(): Promise<number> {
    const file = join(this.#directory, `bare-${++this.#count}`)
    const submitted = performance.timeOrigin + performance.now()
    const args = ['--output=/dev/null', this.#script, file]
    await this.#slurm.runAs(this.#account, 'sbatch', ...args)
    while (!existsSync(file)) await delay(20)
    return Number(readFileSync(file, 'utf8')) * 1000 - submitted
  }
}
