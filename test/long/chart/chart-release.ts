import { randomBytes } from 'node:crypto'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Test } from 'tap'
import type { Examined } from '../../../src/monitoring/doctor/examine.ts'
import { signIn } from '../../fixtures/api.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { realKubernetes } from '../../fixtures/kubernetes/cluster.ts'

const PROJECT = fileURLToPath(new URL('../../..', import.meta.url))

/** The address of this machine for pods, which test/fixtures/kubernetes/up.sh sets. */
export const MACHINE = '10.97.0.1'

/** An installation of the chart in a namespace of its own, which ends with the test. */
export class Release {
  readonly namespace: string
  /** The environment for programs that use the cluster. */
  readonly environment: NodeJS.ProcessEnv
  readonly #folder: string

  private constructor(environment: NodeJS.ProcessEnv) {
    this.namespace = `chart-${randomBytes(4).toString('hex')}`
    this.environment = environment
    this.#folder = mkdtempSync(join(tmpdir(), 'atelier-release-'))
  }

  /** Starts the cluster and creates the namespace. Nothing is installed yet. */
  static async create(t: Test): Promise<Release> {
    const release = new Release((await realKubernetes()).environment)
    await release.kubectl('create', 'namespace', release.namespace)
    t.teardown(async () => {
      await release.kubectl('delete', 'namespace', release.namespace)
      await release.kubectl('delete', 'persistentvolume', `--selector=release=${release.namespace}`)
      rmSync(release.#folder, { recursive: true })
    })
    return release
  }

  /** Runs kubectl in the namespace, and returns its output. Throws if it fails. */
  async kubectl(...args: string[]): Promise<string> {
    return this.#run('kubectl', ['--namespace', this.namespace, ...args])
  }

  /** Creates these objects in the namespace. */
  async create(...items: readonly object[]): Promise<void> {
    const file = this.#write({ apiVersion: 'v1', kind: 'List', items })
    await this.kubectl('create', '--filename', file)
  }

  /** Installs or upgrades the chart with these values, waits until it runs, and returns its notes. */
  async install(values: object, chart = join(PROJECT, 'helm/atelier')): Promise<string> {
    return this.helm('upgrade', '--install', 'atelier', chart, '--values', this.#write(values))
  }

  /** Renders the chart without the cluster and applies the result, as Argo CD does. Throws if an object is refused. */
  async applyRendered(values: object): Promise<void> {
    const file = this.#write(values)
    const args = ['--namespace', this.namespace, 'atelier', join(PROJECT, 'helm/atelier')]
    writeFileSync(file, await this.#run('helm', ['template', ...args, '--values', file]))
    await this.kubectl('apply', '--filename', file)
  }

  /** Returns a folder with the chart of a released commit. */
  async chartOf(commit: string): Promise<string> {
    await execa('git', ['archive', commit, 'helm'], { cwd: PROJECT }).pipe('tar', [
      '-xC',
      this.#folder,
    ])
    return join(this.#folder, 'helm/atelier')
  }

  /** Packages the chart with the version of this build, as a release does, and returns its file. */
  async packagedChart(): Promise<string> {
    const version = builtVersion()
    const versions = ['--version', version, '--app-version', version]
    await this.#run('helm', [
      'package',
      join(PROJECT, 'helm/atelier'),
      ...versions,
      '-d',
      this.#folder,
    ])
    return join(this.#folder, `atelier-${version}.tgz`)
  }

  /** Offers a new folder of this machine as a volume, with the name of the namespace as its class. Returns the folder. */
  async offerStorage(claim?: string): Promise<string> {
    const { namespace } = this
    const name = `${namespace}-${claim ?? 'any'}`
    const path = join(this.#folder, name)
    mkdirSync(path)
    // Kubernetes does not give such volumes to the group of a pod.
    chmodSync(path, 0o1777)
    await this.create({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name, labels: { release: namespace } },
      spec: {
        storageClassName: namespace,
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        hostPath: { path },
        ...(claim !== undefined && { claimRef: { namespace, name: claim } }),
      },
    })
    return path
  }

  /** Runs helm in the namespace, waits until all nodes of Atelier run what it has set, and returns its output. */
  async helm(...args: string[]): Promise<string> {
    const output = await this.#run('helm', ['--namespace', this.namespace, ...args])
    await this.kubectl('rollout', 'status', 'statefulset/atelier')
    return output
  }

  async uninstall(): Promise<void> {
    await this.#run('helm', ['--namespace', this.namespace, 'uninstall', 'atelier'])
  }

  /** Runs `atelier doctor` in the first node, and returns its checks. */
  async doctor(...args: string[]): Promise<readonly Examined[]> {
    // The exit code says only whether a check has failed.
    const command = ['sh', '-c', 'atelier doctor --json "$@" || true', 'sh', ...args]
    const output = await this.kubectl('exec', 'atelier-0', '--', ...command)
    return (JSON.parse(output) as { checks: readonly Examined[] }).checks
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

  #write(content: object): string {
    const file = join(this.#folder, `${randomBytes(4).toString('hex')}.json`)
    writeFileSync(file, JSON.stringify(content))
    return file
  }

  async #run(program: string, args: readonly string[]): Promise<string> {
    const { stdout } = await execa(program, args, { env: this.environment, extendEnv: false })
    return stdout
  }
}
