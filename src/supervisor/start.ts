import type { Config } from '../config.ts'
import { CGROUPS_FIX, configuredLimits } from '../config/configured-limits.ts'
import { expiryWarning } from '../gateway/certificate-pair.ts'
import { ownCgroupPaths, unenforcedLimits } from '../launcher/plugins/local/cgroup-paths.ts'
import { unenforcedSentence } from '../launcher/unenforced-limits.ts'
import { formatAddress } from './address.ts'
import { writeInstance } from './instance-file.ts'
import { Listener } from './listener.ts'
import { nodeIdentity } from './node-identity.ts'
import { ensurePamService } from './pam-service.ts'
import { publicAddress } from './public-address.ts'
import { runUntilStopped } from './run-until-stopped.ts'
import { sessionAccount } from './session-account.ts'
import { signInAddress } from './sign-in-link.ts'
import type { StartContext } from './start-context.ts'
import { superviseDatabase } from './supervise-database.ts'
import { superviseLauncher } from './supervise-launcher.ts'
import { superviseNode, type ReadyNode } from './supervise-node.ts'

/**
 * Runs the built-in Postgres (unless another is configured), the Launcher and the node until `signal`, and restarts
 * them if they fail. Sessions survive it. If the start fails, it stops everything and throws.
 */
export async function startAtelier(context: StartContext): Promise<void> {
  const { live, log, print } = context
  const warnings = [expiryWarning(live.config), limitsWarning(live.config)]
  await runUntilStopped(context, async (stops) => {
    ensurePamService(context)
    const user = await sessionAccount(context)
    const withUser = () => ({ ...live.config, launcher: { ...live.config.launcher, user } })
    const identity = await nodeIdentity(context, withUser())
    superviseLauncher(withUser, { context, stops })
    const url = await superviseDatabase(context, stops)
    const config = () => ({ ...withUser(), database: { url: live.config.database.url ?? url } })
    const onReady = ({ isFirst, port, signInToken }: ReadyNode) => {
      if (!isFirst) return
      const address = formatAddress(live.config.server.host, port)
      writeInstance(config(), { address, databaseUrl: url, user })
      sayReady(context, publicAddress(live.config, address), signInToken)
      for (const warning of warnings) if (warning !== undefined) print(`Warning: ${warning}`)
      context.onReady(config()).catch((error: unknown) => {
        log.error({ err: error }, 'cannot install the missing IDEs')
      })
    }
    const listener = new Listener()
    await superviseNode(config, { context, stops, identity, listener, onReady })
  })
}

/** The Launcher is a child of this process, and has its cgroups. */
function limitsWarning(config: Config): string | undefined {
  const unenforced = unenforcedLimits(ownCgroupPaths())
  const problem = unenforcedSentence(
    configuredLimits(config).filter((type) => unenforced.includes(type)),
  )
  return problem && `${problem} ${CGROUPS_FIX}`
}

function sayReady({ print }: StartContext, address: string, token: string | undefined): void {
  const ready = `Atelier is ready at ${address}`
  if (token === undefined) return print(ready, { address })
  const link = signInAddress(address, token)
  print(`${ready}  Sign in once with: ${link}`, { address, signInLink: link })
}
