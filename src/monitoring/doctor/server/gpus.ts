import { gpuCluster } from '../../../config/launcher-clusters.ts'
import { type GpuReport, gpuReport } from '../../../launcher/gpu-report.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { type Check, failed, type Finding, ok, skipped, warning } from '../check.ts'

/** Checks that the Launcher can do what `launcher.assign_gpus` asks for. */
export const gpus: Check = {
  name: 'gpus',
  area: 'server',
  looksAt: 'whether each session gets only its own GPUs',
  isFor: (config) => gpuCluster(config) !== undefined,
  async run({ config, launcher }) {
    const info = await launcher.clusterInfo(gpuCluster(config)).catch(() => undefined)
    if (info === undefined) return skipped('The Launcher does not answer.')
    return judgeGpus(gpuReport.safeParse(info['localGpus']).data)
  },
}

/** Returns the finding for the Launcher's report, which is undefined if it assigns no GPUs. */
export function judgeGpus(report: GpuReport | undefined): Finding {
  if (report === undefined) {
    return failed(
      'launcher.assign_gpus is on, but the running Launcher does not assign GPUs.',
      'Restart it: systemctl restart atelier-launcher',
    )
  }
  const { devices, readProblem, denyProblem, unconfined } = report
  if (denyProblem !== null) {
    return failed(
      `The kernel cannot deny GPUs, so every session and job can open all of them: ${denyProblem}`,
      'Run the Launcher as root, with cgroups that it can write to, and restart it.',
    )
  }
  if (readProblem !== null || devices.length === 0) {
    return failed(
      `No session or job can get a GPU of this server. ${readProblem ?? 'MIG divides all of them.'}`,
      'Make "nvidia-smi" list whole GPUs. On a server without GPUs, set launcher.assign_gpus = false.',
    )
  }
  const faults = devices.flatMap(({ index, uuid, name, fault }) =>
    fault ? `GPU ${index}${name && ` (${uuid})`} ${fault}` : [],
  )
  if (faults.length > 0) {
    return (faults.length === devices.length ? failed : warning)(
      `Sessions and jobs get only healthy GPUs, but ${faults.join(', and ')}.`,
      'When its programs have ended, run "nvidia-smi --gpu-reset" with its number, or reboot the server.',
    )
  }
  if (unconfined > 0) {
    return warning(
      `Sessions and jobs that started earlier can still open all GPUs. This server has ${unconfined} of them.`,
      'Ask their users to restart them.',
    )
  }
  return ok(
    `The Launcher assigns ${formatCount(devices.length, 'GPU')}, and the kernel denies the others to each job.`,
  )
}
