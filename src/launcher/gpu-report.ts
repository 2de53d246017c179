import { z } from 'zod'

/** A GPU of a server that sessions and jobs can get. */
export const reportedGpu = z.object({
  uuid: z.string().regex(/^GPU-[\da-f-]{1,64}$/i),
  index: z.int().min(0).describe('Its number in the list of nvidia-smi on the server.'),
  name: z.string().regex(/^[ -~]{0,200}$/),
  memoryBytes: z.number().min(0).nullable().describe('Null if unknown.'),
  usedMemoryBytes: z.number().min(0).nullable().describe('Null if unknown.'),
  percent: z.number().min(0).max(100).nullable().describe('How busy it is; null if unknown.'),
  fault: z
    .enum(['needs a reset', 'is lost'])
    .optional()
    .describe('Why no new session or job gets it.'),
})

export type ReportedGpu = Readonly<z.output<typeof reportedGpu>>

const problem = z.string().max(1000).nullable()

/** The field `localGpus` in the cluster information of a local plugin that assigns GPUs. */
export const gpuReport = z.object({
  /** `jobId` names the Launcher job that holds the GPU. */
  devices: z.array(reportedGpu.extend({ jobId: z.string().max(100).nullable() })).max(254),
  /** Why the plugin cannot read the GPUs, and why the kernel cannot deny them. */
  readProblem: problem,
  denyProblem: problem,
  /** The number of running jobs that can open all GPUs. */
  unconfined: z.int().min(0),
})

export type GpuReport = Readonly<z.output<typeof gpuReport>>

/** Returns a GPU without the figures that expire. */
export function unmeasured<Gpu extends ReportedGpu>(gpu: Gpu): Gpu {
  return { ...gpu, percent: null, usedMemoryBytes: null }
}
