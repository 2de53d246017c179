import { ConfigError } from '../../config.ts'
import { planCapacity } from '../capacity.ts'
import { listValues, parseConfig, parseTable, type Settings, withSettings } from '../config-text.ts'
import { decideWrite } from '../decide-write.ts'
import { firstConfig } from '../first-config.ts'
import { PATHS } from '../paths.ts'
import { hashInputs } from '../record.ts'
import { hasNoConfig } from '../refusals.ts'
import {
  hasBegun,
  type PlanInput,
  run,
  type Step,
  type StepContext,
  write,
  type WriteAction,
} from '../step.ts'
import { clusterInputs, clusterSettings } from './cluster.ts'

/** Writes atelier.toml, and the files of the site that it names. */
export function configurationStep(context: StepContext): Step {
  const files = context.origin.site?.files ?? []
  return {
    name: 'configuration',
    title: 'The configuration',
    inputs: configInputs(context),
    plan: () => ({
      conflicts: [findDroppedSettings(context)],
      actions: [
        writeConfig(context),
        ...files
          // A secret that the administrator has given wins.
          .filter(({ path }) => path !== PATHS.clientSecret || !context.secrets.clientSecret)
          .map(({ path, base64, readers }) => write(path, Buffer.from(base64, 'base64'), readers)),
        { ...run('atelier', 'config', 'check'), isQuiet: true },
      ],
    }),
  }
}

/** A file with other settings must not remove a restriction without a word. */
function findDroppedSettings(context: StepContext): string | undefined {
  const { answers, origin, record } = context
  if (origin.kind === 'join' || !hasBegun(context, 'configuration')) return undefined
  const keysIn = (text = '') => listValues(parseTable(text)).map(({ path }) => path.join('.'))
  const kept = new Set(keysIn(answers.settings))
  const dropped = new Set(keysIn(record?.answers.settings).filter((key) => !kept.has(key)))
  if (dropped.size === 0) return undefined
  return `The file of --settings lacks keys that the earlier one had: ${[...dropped].join(', ')}. Add them to it. To remove a key, edit ${PATHS.config}.`
}

/** Returns the text that atelier.toml will have after this run. Throws a ConfigError. */
export function planConfigText(input: PlanInput): string {
  const isDone = (name: string, inputs: unknown) => {
    const step = input.record?.steps[name]
    return step?.isDone === true && step.inputs === hashInputs(inputs)
  }
  if (!isDone('configuration', configInputs(input))) {
    const action = writeConfig(input)
    if (decideWrite(input, action) !== 'skip') return action.content
  }
  const text = new TextDecoder().decode(input.server.read(PATHS.config))
  return isDone('cluster', clusterInputs(input)) ? text : withCluster(input, text)
}

function configInputs({ answers, origin }: PlanInput): unknown {
  const { site, signIn, homes, settings } = answers
  // A newer site file updates a node that has joined.
  const joined = origin.kind === 'join' ? [origin.site.config, origin.site.files] : undefined
  return { site, signIn, homes, settings, joined }
}

function writeConfig(input: PlanInput): WriteAction & { readonly content: string } {
  const { answers, origin, server } = input
  const text =
    origin.site === undefined
      ? firstConfig(answers, planCapacity(server))
      : edit(origin.site.config.text, origin.kind === 'restore' ? restoredSettings(input) : {})
  return {
    ...write(PATHS.config, text, origin.site?.config.readers),
    content: withCluster(input, text),
    existing: hasNoConfig(input) ? 'replace' : undefined,
    isEdited: origin.kind === 'restore' && origin.site !== undefined,
  }
}

/** The new server takes the name of the lost node, which the sessions in the backup and the other nodes know. */
function restoredSettings({ answers, origin: { site } }: PlanInput): Settings {
  const name = parseConfig(site?.config.text ?? '').routing.node ?? site?.nodeName
  return {
    ...(name !== undefined && { node: { name } }),
    ...(answers.site !== site?.answers.site && {
      routing: { public_url: `https://${answers.site}` },
    }),
  }
}

function withCluster(input: PlanInput, text: string): string {
  return edit(text, clusterSettings(input, parseConfig(text)))
}

function edit(text: string, settings: Settings): string {
  const edited = withSettings(text, settings)
  if (edited !== undefined) return edited
  const tables = Object.keys(settings).map((table) => `[${table}]`)
  throw new ConfigError([
    `${PATHS.config}: setup must set keys in ${tables.join(', ')}; write these tables with such headers, and not inline or with dotted keys`,
  ])
}
