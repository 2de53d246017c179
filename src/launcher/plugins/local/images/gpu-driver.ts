import { execFile } from 'node:child_process'
import { arch } from 'node:process'
import { promisify } from 'node:util'
import { findProgram } from '../../../../system/find-program.ts'

/** The libraries that belong to NVIDIA's kernel module. Images bring the rest of CUDA. */
const DRIVER_LIBRARY = /^lib(cuda|cudadebugger|nvcuvid|nvoptix|nvidia-[\w-]+)\.so[\d.]*$/

/** Returns the files of the server's NVIDIA driver; empty if it has none. */
export async function findGpuDriver(path: string | undefined): Promise<readonly string[]> {
  const smi = findProgram('nvidia-smi', path)
  if (smi === undefined) return []
  const { stdout } = await promisify(execFile)('/sbin/ldconfig', ['-p'])
  return [smi, ...parseDriverLibraries(stdout, arch)]
}

/** Returns the driver's libraries for a processor from the output of `ldconfig -p`, in which the first of a name wins. */
export function parseDriverLibraries(output: string, processor: string): readonly string[] {
  const kind = processor === 'arm64' ? 'AArch64' : 'x86-64'
  const libraries = new Map<string, string>()
  for (const [, name = '', flags = '', file = ''] of output.matchAll(
    /^\s(\S+) \((.*)\) => (.+)$/gm,
  )) {
    if (DRIVER_LIBRARY.test(name) && flags.includes(kind) && !libraries.has(name))
      libraries.set(name, file)
  }
  return [...libraries.values()]
}
