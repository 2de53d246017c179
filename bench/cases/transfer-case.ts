import { truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { download, type Transfer, upload } from '../load/curl.ts'
import { BIG_BYTES } from '../upstream/upstream.ts'
import type { BenchCase, BenchContext } from './bench-case.ts'
import { type Compared, PROXIES, REMOTE } from './compared.ts'
import { inStarts, type Measured } from './rounds.ts'

/** Measures a download of 1 GiB from the upstream with curl. */
export const downloadCase = downloads('download', PROXIES)

/** Measures such a download from a session on this node and from one behind an agent. */
export const agentDownloadCase = downloads('agent-download', REMOTE)

function downloads(name: string, { contenders, figures }: Compared): BenchCase {
  return {
    name,
    async run(context) {
      const { id } = context.contenders.upstreams.files
      const series = await inStarts(
        withShortWarmUp(context),
        contenders,
        async ({ portOf, headers }) =>
          measured(
            await download(`http://127.0.0.1:${portOf(id)}/s/${id}/big`, headers, BIG_BYTES),
          ),
      )
      const title = `${name}: GET of 1 GiB by one curl`
      return { benchmark: name, title, unit: 'transfers', series, figures: figures(series) }
    },
  }
}

/** Measures an upload of 1 GiB to the upstream with curl. */
export const uploadCase: BenchCase = {
  name: 'upload',
  async run(context) {
    const { id } = context.contenders.upstreams.echo
    const file = join(context.workplace.folder('upload'), 'big')
    writeFileSync(file, '')
    truncateSync(file, BIG_BYTES)
    const series = await inStarts(
      withShortWarmUp(context),
      PROXIES.contenders,
      async ({ portOf, headers }) =>
        measured(
          await upload(`http://127.0.0.1:${portOf(id)}/s/${id}/upload`, headers, file, BIG_BYTES),
        ),
    )
    const title = 'upload: PUT of 1 GiB by one curl'
    return { benchmark: 'upload', title, unit: 'transfers', series, figures: [] }
  },
}

function measured({ seconds, bytes }: Transfer): Measured {
  const perSecond = 1 / seconds
  return { count: 1, sample: { perSecond, mebibytesPerSecond: (perSecond * bytes) / 1024 ** 2 } }
}

/** One transfer already has thousands of chunks. */
function withShortWarmUp(context: BenchContext): BenchContext {
  return { ...context, effort: { ...context.effort, warmUpSeconds: 0, warmUpCount: 1 } }
}
