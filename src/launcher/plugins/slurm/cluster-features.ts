import type { Account } from '../../../system/accounts/accounts.ts'
import type { ClusterOffers } from '../../cluster-offers.ts'
import { RESPONSE } from '../../service/protocol.ts'
import type { PluginResponse } from '../kit/responses.ts'
import type { JobAccounts } from '../kit/job-accounts.ts'
import { type Choices, GPU_COUNT, SETTINGS } from './choices.ts'
import type { SlurmCommands } from './commands.ts'
import { listImages } from './images.ts'
import {
  ASSOCIATIONS_FORMAT,
  parseAssociations,
  parseDefaults,
  parsePartitions,
  PARTITIONS_FORMAT,
  withOnlyQueue,
} from './offers.ts'
import type { Site } from './site.ts'

/** After this time, Slurm is asked again, in ms. */
const FRESH = 60_000
/** Until then, requests get the old answer and do not wait for the new one, because the accounting database may be slow. */
const USABLE = 600_000
/** How long the accounting database may take, in seconds. */
const ACCOUNTING_SECONDS = 4
const MAX_USERS = 1000

const NOTHING: ClusterOffers = { queues: [], accounts: [], qos: [] }

interface ClusterFeaturesDeps {
  readonly accounts: Pick<JobAccounts, 'find'>
  readonly commands: SlurmCommands
  readonly site: Site
}

/** The last answers of Slurm for a user. */
interface Remembered {
  readonly offers: ClusterOffers
  readonly readAt: number
}

/** What the cluster offers to each user. If Slurm does not answer, its last answer counts. */
export class ClusterFeatures {
  readonly #deps: ClusterFeaturesDeps
  readonly #cache = new Map<string, Remembered>()
  readonly #reading = new Map<string, Promise<ClusterOffers>>()

  constructor(deps: ClusterFeaturesDeps) {
    this.#deps = deps
  }

  /** Returns the response with the features of the cluster for a user, or for all with `*`. */
  async respond(user: string): Promise<PluginResponse> {
    const { accounts, site } = this.#deps
    const account = user === '*' ? undefined : await accounts.find(user)
    const offers = await this.#offers(account)
    const images = listImages(site)
    const names = offers.queues.map(({ name }) => name)
    const most = (amounts: readonly (number | null)[]) => Math.max(0, ...amounts.map(Number))
    const limits = {
      cpuCount: most(offers.queues.map(({ maxCpus }) => maxCpus)),
      memory: most(offers.queues.map(({ maxMemoryMib }) => maxMemoryMib)),
      [GPU_COUNT]: most(offers.queues.flatMap(({ gpus }) => gpus.map(({ max }) => max))),
    }
    return {
      messageType: RESPONSE.clusterInfo,
      supportsContainers: site.imageDirectory !== undefined,
      supportsInitContainers: false,
      containersUseHostNetwork: true,
      allowUnknownImages: false,
      images,
      config: SETTINGS.map((name) => ({
        name,
        valueType: name === 'timeLimitSeconds' ? 'int' : 'string',
      })),
      placementConstraints: [],
      queues: names,
      defaultQueue: offers.queues.find(({ isDefault }) => isDefault)?.name ?? '',
      resourceLimits: Object.entries(limits).map(([type, maximum]) => ({
        type,
        ...(maximum > 0 && { maxValue: String(maximum) }),
      })),
      resourceProfiles: [],
      offers: { ...offers, decides: true },
    }
  }

  /** Returns the choices for a job, with a partition if the user has only one and it is not the default. */
  async check(choices: Choices, account: Account): Promise<Choices> {
    return choices.queues.length > 0 ? choices : withOnlyQueue(choices, await this.#offers(account))
  }

  async #offers(account: Account | undefined): Promise<ClusterOffers> {
    const key = account?.name ?? '*'
    const known = this.#cache.get(key)
    const age = performance.now() - (known?.readAt ?? Number.NEGATIVE_INFINITY)
    if (known !== undefined && age < FRESH) return known.offers
    const reading =
      this.#reading.get(key) ?? this.#read(key, account).finally(() => this.#reading.delete(key))
    this.#reading.set(key, reading)
    return known !== undefined && age < USABLE ? known.offers : reading
  }

  async #read(key: string, account: Account | undefined): Promise<ClusterOffers> {
    const { commands, site } = this.#deps
    const show = async (what: string) => {
      const shown = await commands.run('scontrol', ['--oneliner', 'show', what])
      return shown.kind === 'done' ? shown.stdout : ''
    }
    const reading = show('config')
    const [config, details, partitions, associations] = await Promise.all([
      reading,
      show('partition'),
      // As the user, because Slurm only shows the partitions that the user may use.
      commands.run('sinfo', ['--noheader', '--exact', `--format=${PARTITIONS_FORMAT}`], {
        account,
      }),
      reading.then((settings) => (account ? this.#associations(account, settings) : NOTHING)),
    ])
    if (partitions.kind !== 'done') return this.#cache.get(key)?.offers ?? NOTHING
    const all = parsePartitions(partitions.stdout).map((queue) => ({
      ...queue,
      defaults: parseDefaults(queue.name, details, config),
    }))
    const { defaultQueue } = site
    const hasConfigured = all.some(({ name }) => name === defaultQueue)
    const queues = hasConfigured
      ? all.map((queue) => ({ ...queue, isDefault: queue.name === defaultQueue }))
      : all
    const offers = { ...associations, queues }
    if (this.#cache.size >= MAX_USERS) this.#cache.clear()
    this.#cache.set(key, { offers, readAt: performance.now() })
    return offers
  }

  /** Asks the accounting database, if Slurm's settings name one. */
  async #associations(
    account: Account,
    settings: string,
  ): Promise<Pick<ClusterOffers, 'accounts' | 'qos'>> {
    const { commands } = this.#deps
    const [, clusterName = ''] = /^ClusterName\s*=\s*(\S+)/m.exec(settings) ?? []
    if (!/^AccountingStorageType\s*=.*slurmdbd/m.test(settings)) return NOTHING
    const args = ['--noheader', '--parsable2', 'show', 'user', `name=${account.name}`, 'withassoc']
    const shown = await commands.run('sacctmgr', [...args, `format=${ASSOCIATIONS_FORMAT}`], {
      seconds: ACCOUNTING_SECONDS,
    })
    return shown.kind === 'done' ? parseAssociations(shown.stdout, clusterName) : NOTHING
  }
}
