import { proxyVariables } from '../../system/proxy-variables.ts'

/** Variables that npm, pip and test runners pass to child processes, and that would change the result of an installation. */
const LEFTOVERS = [
  /^npm_(?:package|lifecycle|command|execpath|node_execpath)/i,
  // Keeps npm's settings about the source of packages (registry, proxy, certificates, cache, files).
  /^npm_config_(?!.*(?:registry|proxy|ca$|cafile|strict_ssl|cache$|userconfig|globalconfig|_auth))/i,
  /^(?:NODE_OPTIONS|NODE_PATH|NODE_ENV|INIT_CWD|VIRTUAL_ENV|PYTHON.*|PIP_(?:TARGET|PREFIX|ROOT|USER|REQUIRE_VIRTUALENV|NO_INDEX))$/,
  /^(?:TAP|COVERAGE)/,
]

/** Returns the environment for an installer's commands: the caller's without leftovers, with quiet and unattended tools. */
export function installEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const kept: Record<string, string> = {}
  for (const [name, value] of Object.entries(environment)) {
    if (value !== undefined && !LEFTOVERS.some((pattern) => pattern.test(name))) kept[name] = value
  }
  return {
    PATH: '/usr/local/bin:/usr/bin:/bin',
    ...kept,
    ...proxyVariables(kept),
    LC_ALL: 'C.UTF-8',
    DEBIAN_FRONTEND: 'noninteractive',
    PIP_DISABLE_PIP_VERSION_CHECK: '1',
    PIP_NO_INPUT: '1',
    PIP_PROGRESS_BAR: 'off',
    PIP_DEFAULT_TIMEOUT: '30',
    PIP_RETRIES: '2',
    // Without it, pip prints a long warning for root.
    PIP_ROOT_USER_ACTION: 'ignore',
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    npm_config_update_notifier: 'false',
    npm_config_yes: 'true',
    npm_config_global: 'false',
    npm_config_engine_strict: 'false',
    npm_config_fetch_retries: '2',
    // npm requests packages one after the other, so long timeouts could add up to hours.
    npm_config_fetch_retry_mintimeout: '1000',
    npm_config_fetch_retry_maxtimeout: '5000',
    npm_config_fetch_timeout: '60000',
  }
}
