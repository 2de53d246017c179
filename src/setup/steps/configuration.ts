import { stringify } from 'smol-toml'
import { ConfigError } from '../../config.ts'
import { merge, type Table } from '../../config/settings.ts'
import { planCapacity } from '../capacity.ts'
import { listValues, parseConfig, parseTable } from '../config-text.ts'
import { isUnedited } from '../decide-write.ts'
import { pickValues, withSettings } from '../edit-toml.ts'
import { answerSettings, firstConfig } from '../first-config.ts'
import { PATHS } from '../paths.ts'
import { hashInputs, type SetupRecord } from '../record.ts'
import { hasNoConfig } from '../refusals.ts'
import { hasBegun, type PlanInput, run, type Step, type StepContext, write } from '../step.ts'
import { writeConfig } from '../write-config.ts'
import { clusterInputs, clusterSettings } from './cluster.ts'

/** Writes atelier.toml, and the files of the site that it names. In an existing file, it changes only its own keys. */
export function configurationStep(context: StepContext): Step {
  const { answers, origin, configText } = context
  const files = origin.site?.files ?? []
  return {
    name: 'configuration',
    title: 'The configuration',
    inputs: configInputs(context),
    isDue: hasNoConfig(context),
    plan: () => ({
      conflicts: [findDroppedSettings(context)],
      actions: [
        writeConfig(context, configText),
        ...files
          // A secret that the administrator has given wins.
          .filter(({ path }) => path !== PATHS.clientSecret || !context.secrets.clientSecret)
          .map(({ path, base64, readers }) => write(path, Buffer.from(base64, 'base64'), readers)),
        { ...run('atelier', 'config', 'check'), isQuiet: true },
      ],
      notes: {
        displaced: stringify(findDisplaced(context)),
        basis:
          origin.kind === 'join' ? origin.site.config.text : stringify(answerSettings(answers)),
      },
    }),
  }
}

/** Returns the settings that the last run has asked for. The records of 0.5.0 have only its answers. */
export function findBasis(record: SetupRecord | undefined): string {
  if (record === undefined || record.basis !== undefined) return record?.basis ?? ''
  const { answers, origin } = record
  const { accounts, ...others } = origin === 'join' ? {} : answerSettings(answers)
  return stringify(answers.signIn.method === 'pam' ? others : { ...others, accounts })
}

/** Returns the administrator's own values of the keys that setup now sets. Such a value may be a restriction. */
function findDisplaced(input: PlanInput): Table {
  const { answers, origin, record, server } = input
  if (origin.site !== undefined || hasNoConfig(input)) return {}
  const present = parseTable(new TextDecoder().decode(server.read(PATHS.config)))
  const settings = answerSettings(answers)
  const displaced = pickValues(present, settings, parseTable(findBasis(record)))
  merge(displaced, pickValues(parseTable(record?.displaced ?? ''), settings))
  return displaced
}

/** A file with other settings must not remove a restriction without a word. */
function findDroppedSettings(context: StepContext): string | undefined {
  const { answers, origin, record } = context
  if (origin.site !== undefined || !hasBegun(context, 'configuration') || hasNoConfig(context))
    return undefined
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
  if (hasNoConfig(input)) return withCluster(input, newText(input))
  const text = new TextDecoder().decode(input.server.read(PATHS.config))
  if (!isDone('configuration', configInputs(input)))
    return withCluster(input, changedText(input, text))
  return isDone('cluster', clusterInputs(input)) ? text : withCluster(input, text)
}

function configInputs({ answers, origin }: PlanInput): unknown {
  const { site, signIn, homes, settings, apps } = answers
  // A newer site file updates a node that has joined.
  const joined = origin.kind === 'join' ? [origin.site.config, origin.site.files] : undefined
  return { site, signIn, homes, settings, joined, appDomain: apps?.domain }
}

function newText(input: PlanInput): string {
  const { answers, origin, record, server } = input
  if (origin.site !== undefined) return siteText(input, record?.nodeName)
  const text = firstConfig(answers, planCapacity(server))
  return edit(text, record?.nodeName === undefined ? {} : { node: { name: record.nodeName } })
}

function changedText(input: PlanInput, present: string): string {
  const { answers, origin, record } = input
  const basis = parseTable(findBasis(record))
  if (origin.site === undefined) {
    const settings = parseTable(record?.displaced ?? '')
    merge(settings, answerSettings(answers))
    return edit(present, settings, basis)
  }
  const text = siteText(input, parseConfig(present).node.name)
  const isReplaced =
    origin.kind === 'join' && record?.origin === 'join' && isUnedited(input, PATHS.config)
  return isReplaced ? text : edit(present, parseTable(text), basis)
}

/** Returns the site's configuration for this server, whose node may have a name already. */
function siteText({ answers, origin }: PlanInput, ownName: string | undefined): string {
  const { site } = origin
  if (site === undefined) return ''
  const { node, routing } = parseConfig(site.config.text)
  // A new server takes the name of the lost node, which the sessions in the backup and the other nodes know.
  const isHeir = origin.kind === 'restore' && !origin.isPromotion
  const name = isHeir ? (routing.node ?? site.nodeName) : ownName
  const named = (value: string | undefined) => ({
    node: value === undefined ? {} : { name: value },
  })
  const text =
    name === node.name ? site.config.text : edit(site.config.text, named(name), named(node.name))
  if (origin.kind === 'join') return text
  return edit(text, answerSettings(answers), answerSettings(site.answers))
}

function withCluster(input: PlanInput, text: string): string {
  return edit(text, clusterSettings(input, parseConfig(text)))
}

function edit(text: string, settings: Table, before?: Table): string {
  const edited = withSettings(text, settings, before)
  if (edited !== undefined) return edited
  const tables = Object.keys(settings).map((table) => `[${table}]`)
  throw new ConfigError([
    `${PATHS.config}: setup must set keys in ${tables.join(', ')}; write these tables with such headers, and not inline or with dotted keys`,
  ])
}
