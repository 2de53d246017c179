import { endpointsOf } from '../auth/oauth/oauth-client.ts'
import { type CredentialTable, isProfile, sourceOf } from '../config/tables/credentials-table.ts'
import { fromRuntime, programText, withValues } from '../system/program-text.ts'
import { shellQuote } from '../system/shell-quote.ts'
import { FOLDER, type Wiring, wiringOf } from './client-wiring.ts'

const KEEP_FRESH = programText(new URL('keep-fresh.sh', import.meta.url))

type Named = readonly [name: string, table: CredentialTable]

/** What one credential adds to the start of a run, as commands of keep-fresh.sh. */
interface Steps {
  readonly writes: readonly string[]
  /** Makes it the default of its clients, unless the user has own settings. */
  readonly apply?: string
  /** Lets programs choose it by its name. */
  readonly offer?: string
}

export interface SetupFacts {
  readonly user: string
  readonly key: string
  /** Where the run reaches nodes, in the order in which it tries them. */
  readonly addresses: readonly string[]
  readonly renewSeconds: number
  /** True for sessions, which have the program as a file. */
  readonly hasRuntime?: boolean
  /** The names of the secrets that become files. */
  readonly secretFiles?: readonly string[]
}

/** Returns the shell program that gives a session or job these credentials. It contains the key, so it must be no argument. */
export function runSetup(credentials: readonly Named[], facts: SetupFacts): string {
  const { user, key, addresses, renewSeconds, hasRuntime, secretFiles = [] } = facts
  const steps = credentials.map((each) => ({
    ...(sourceOf(each[1]) === 'oauth' ? gitSteps(each) : clientSteps(each, credentials, user)),
    isAutomatic: each[1].automatic ?? true,
  }))
  const files = credentials.filter(([, table]) => sourceOf(table) !== 'oauth')
  const pause = Math.min(10, renewSeconds)
  return withValues(hasRuntime ? fromRuntime('credentials/keep-fresh.sh') : KEEP_FRESH, {
    GIVEN_KEY: key,
    GIVEN_FILES: files.map(([name]) => name).join(' '),
    GIVEN_SECRET_FILES: secretFiles.join(' '),
    GIVEN_WRITES: [
      write('.addresses', [addresses.join(' ')]),
      ...steps.flatMap(({ writes }) => writes),
    ].join('\n'),
    GIVEN_DEFAULTS: steps
      .flatMap(({ apply, isAutomatic }) => (isAutomatic && apply) || [])
      .join('\n'),
    GIVEN_OFFERS: steps.flatMap(({ offer }) => offer ?? []).join('\n'),
    GIVEN_PAUSE: String(pause),
    GIVEN_PAUSES: String(Math.floor(renewSeconds / pause)),
  })
}

function gitSteps([name, table]: Named): Steps {
  const { url } = endpointsOf(table)
  if (url === undefined) return { writes: [] }
  const helper = `!sh "$ATELIER_GIT_HELPER" ${name} ${table.git_username ?? 'oauth2'}`
  // The empty value keeps the user's own helpers from storing the token.
  const settings = ['', helper].flatMap((value) => [
    `export "GIT_CONFIG_KEY_\${GIT_CONFIG_COUNT:=0}=credential.${url}.helper" "GIT_CONFIG_VALUE_$GIT_CONFIG_COUNT="${shellQuote(value)}`,
    'export GIT_CONFIG_COUNT=$((GIT_CONFIG_COUNT + 1))',
  ])
  const section = `[credential "${url}"]\nhelper = ${JSON.stringify(helper)}`
  return {
    writes: [
      write(`${name}.env`, [
        ...settings,
        `export ATELIER_GIT_NAMES="\${ATELIER_GIT_NAMES:-} ${name}"`,
      ]),
      `atelier_add_git_section ${shellQuote(section)}`,
    ],
    apply: read(`${name}.env`),
  }
}

function clientSteps([name, table]: Named, all: readonly Named[], user: string): Steps {
  const wiring = wiringOf(name, table, user)
  if (wiring === undefined) return { writes: [] }
  const { variables, profile, json, hasOwn } = wiring
  if (profile === undefined || !isProfile(table)) {
    const files = json ? [write(`${name}.json`, [JSON.stringify(json)])] : []
    return {
      writes: [write(`${name}.env`, exportLines(variables)), ...files],
      apply: `${hasOwn} || ${read(`${name}.env`)}`,
    }
  }
  const { fileVariable, nameVariable, ownFile, defaultHeading, headingOf } = profile.format
  const named = all
    .filter(([, each]) => each.kind === table.kind && isProfile(each))
    .flatMap(([other, each]) => [
      headingOf(other),
      ...(wiringOf(other, each, user)?.profile?.lines ?? []),
    ])
  const chosen = {
    ...Object.fromEntries(Object.keys(variables).map((each) => [each, undefined])),
    [fileVariable]: `${FOLDER}/${name}.named`,
    [nameVariable]: name,
  }
  const offer = (file: string) => `atelier_offer_profiles ${fileVariable} ${ownFile} ${file}`
  return {
    writes: [
      write(`${name}.env`, exportLines(chosen)),
      write(`${name}.variables`, exportLines(variables)),
      write(`${name}.profile`, ['', headingOf(name), ...profile.lines]),
      write(`${name}.named`, named),
      write(`${name}.default`, [defaultHeading, ...profile.lines, ...named]),
    ],
    apply: `${hasOwn} || ${offer(`${name}.default`)} || atelier_explain_profile ${name} ${ownFile}`,
    offer: offer(`${name}.named`),
  }
}

function exportLines(variables: Wiring['variables']): readonly string[] {
  return Object.entries(variables).map(([name, value]) =>
    value === undefined ? `unset ${name}` : `export ${name}=${word(value)}`,
  )
}

function write(file: string, lines: readonly string[]): string {
  return `atelier_write ${file} ${word(lines.join('\n'))}`
}

function read(file: string): string {
  return `. "$ATELIER_CREDENTIAL_DIR/${file}"`
}

/** Returns a text as one word of the shell, with the path of the private folder. */
function word(text: string): string {
  return text.split(FOLDER).map(shellQuote).join('"$ATELIER_CREDENTIAL_DIR"')
}
