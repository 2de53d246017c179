import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Test } from 'tap'
import { signIn } from '../../fixtures/api.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { realKubernetes } from '../../fixtures/kubernetes/cluster.ts'

const PROJECT = fileURLToPath(new URL('../../..', import.meta.url))

/** An installation of the chart in a namespace of its own, which ends with the test. */
export class Release {
  readonly namespace: string
  readonly #environment: NodeJS.ProcessEnv
  readonly #folder: string

  private constructor(environment: NodeJS.ProcessEnv) {
    this.namespace = `chart-${randomBytes(4).toString('hex')}`
    this.#environment = environment
    this.#folder = mkdtempSync(join(tmpdir(), 'atelier-release-'))
  }

  /** Starts the cluster and creates the namespace. Nothing is installed yet. */
  static async create(t: Test): Promise<Release> {
    const release = new Release((await realKubernetes()).environment)
    await release.kubectl('create', 'namespace', release.namespace)
    t.teardown(async () => {
      await release.kubectl('delete', 'namespace', release.namespace)
      await release.kubectl('delete', 'persistentvolume', release.namespace, '--ignore-not-found')
      rmSync(release.#folder, { recursive: true })
    })
    return release
  }

  /** Runs kubectl in the namespace, and returns its output. Throws if it fails. */
  async kubectl(...args: string[]): Promise<string> {
    return this.#run('kubectl', ['--namespace', this.namespace, ...args])
  }

  /** Installs or upgrades the chart with these values, and waits until it runs. */
  async install(values: object): Promise<void> {
    const file = join(this.#folder, 'values.json')
    writeFileSync(file, JSON.stringify(values))
    const chart = join(PROJECT, 'helm/atelier')
    await this.helm('upgrade', '--install', 'atelier', chart, '--values', file)
  }

  /** Offers a folder of this machine as storage, with the name of the namespace as its class. */
  async offerStorage(): Promise<void> {
    const volume = {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: this.namespace },
      spec: {
        storageClassName: this.namespace,
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        hostPath: { path: join(this.#folder, 'homes'), type: 'DirectoryOrCreate' },
      },
    }
    const file = join(this.#folder, 'volume.json')
    writeFileSync(file, JSON.stringify(volume))
    await this.kubectl('create', '--filename', file)
  }

  /** Runs helm in the namespace, and waits until all nodes of Atelier run what it has set. */
  async helm(...args: string[]): Promise<void> {
    await this.#run('helm', ['--namespace', this.namespace, ...args])
    await this.kubectl('rollout', 'status', 'statefulset/atelier')
  }

  /** Returns a value of an object, by a JSONPath expression such as `{.spec.clusterIP}`. */
  async value(object: string, path: string): Promise<string> {
    return this.kubectl('get', object, '--output', `jsonpath=${path}`)
  }

  /** The address at which this machine reaches all nodes. */
  async address(): Promise<string> {
    return `http://${await this.value('service/atelier', '{.spec.clusterIP}')}:8787`
  }

  /** Returns the logs of all nodes, for tests that fail. */
  async logs(): Promise<string> {
    const nodes = '--selector=app.kubernetes.io/component=node'
    return this.kubectl('logs', nodes, '--container=node', '--prefix', '--tail=-1')
  }

  /** Signs in with a link, as the notes of the chart say. */
  async signIn(): Promise<ApiUser> {
    const link = new URL(await this.kubectl('exec', 'atelier-0', '--', 'atelier', 'sign-in'))
    return signIn(`${await this.address()}${link.pathname}${link.hash}`)
  }

  async #run(program: string, args: readonly string[]): Promise<string> {
    const { stdout } = await execa(program, args, { env: this.#environment, extendEnv: false })
    return stdout
  }
}
