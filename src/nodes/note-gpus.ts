import { isDeepStrictEqual } from 'node:util'
import { type GpuReport, gpuReport, unmeasured } from '../launcher/gpu-report.ts'
import type { LauncherClusters } from '../launcher/service/launcher.ts'
import type { Task } from '../system/task.ts'
import type { NodeRow, NodeStore } from './cluster-node.ts'

interface NoteGpusDeps {
  readonly node: string
  /** The Launcher cluster that assigns GPUs; undefined if none does. */
  readonly cluster: string | undefined
  readonly launcher: Pick<LauncherClusters, 'clusterInfo'>
  readonly store: Pick<NodeStore, 'noteGpus'>
  readonly nodes: { get(name: string): Pick<NodeRow, 'gpus'> | undefined; readAll(): Promise<void> }
}

/** Copies what the Launcher says about the server's GPUs to the row of this node, where all nodes read it. */
export class NoteGpus implements Task {
  readonly name = 'note-gpus'
  readonly period = 5000
  readonly #deps: NoteGpusDeps

  constructor(deps: NoteGpusDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, cluster, launcher, store, nodes } = this.#deps
    const known = nodes.get(node)?.gpus
    const info = cluster === undefined ? {} : await launcher.clusterInfo(cluster).catch(() => null)
    const report = nextReport(known, info)
    if (isDeepStrictEqual(report, known)) return
    const isNews =
      report?.devices.length !== known?.devices.length || report?.readProblem !== known?.readProblem
    await store.noteGpus(node, report, isNews)
    await nodes.readAll()
  }
}

/**
 * Returns the report for the row, given the cluster information, which is null without an answer. The known GPUs stay
 * while they cannot be read, so that jobs keep waiting for them.
 */
export function nextReport(
  known: GpuReport | undefined,
  info: Readonly<Record<string, unknown>> | null,
): GpuReport | undefined {
  const report = info === null ? known : gpuReport.safeParse(info['localGpus']).data
  const isBlind = info === null || (report?.readProblem != null && report.devices.length === 0)
  return report && isBlind ? { ...report, devices: known?.devices.map(unmeasured) ?? [] } : report
}
