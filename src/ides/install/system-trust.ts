import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readText } from '../../system/files/file-access.ts'
import { systemBundle } from '../../system/trusted-certificates.ts'

type Environment = Readonly<Record<string, string>>

/**
 * Calls `run` with an environment in which Node, npm and pip trust the authorities of this system, although they bring
 * their own lists. The administrator's settings for these tools still win.
 */
export async function withSystemTrust<Result>(
  environment: Environment,
  run: (environment: Environment) => Promise<Result>,
): Promise<Result> {
  const bundle = systemBundle(environment)
  const authorities = bundle === undefined ? undefined : readText(bundle)
  if (bundle === undefined || authorities === undefined) return run(environment)
  const { NODE_EXTRA_CA_CERTS: extra = '', XDG_CONFIG_DIRS: folders } = environment
  const defaults = await mkdtemp(join(tmpdir(), 'atelier-trust-'))
  try {
    // Node reads only one further file, and knows NODE_USE_SYSTEM_CA only since version 22.19.
    const forNode = join(defaults, 'authorities.pem')
    await writeFile(forNode, `${authorities}\n${readText(extra) ?? ''}`)
    // pip reads this file before all others. PIP_CERT would override them instead.
    await mkdir(join(defaults, 'pip'))
    await writeFile(join(defaults, 'pip', 'pip.conf'), `[global]\ncert = ${bundle}\n`)
    return await run({
      ...environment,
      NODE_EXTRA_CA_CERTS: forNode,
      XDG_CONFIG_DIRS: `${defaults}:${folders || '/etc/xdg'}`,
    })
  } finally {
    await rm(defaults, { recursive: true, force: true })
  }
}
