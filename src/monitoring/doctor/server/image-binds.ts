import { stat } from 'node:fs/promises'
import { systemCode } from '../../../errors.ts'
import { type Check, failed, ok, skipped } from '../check.ts'

/** Checks that the paths exist which each image shows. Without one of them, no work starts in an image. */
export const imageBinds: Check = {
  name: 'image-binds',
  area: 'server',
  looksAt: 'the paths that container images show (images.binds)',
  isFor: (config) => config.images.binds.length > 0,
  async run({ config }) {
    const { binds } = config.images
    const codes = await Promise.all(
      binds.map((path) => stat(path).then(() => undefined, systemCode)),
    )
    const missing = binds.filter((_, index) => ![undefined, 'EACCES'].includes(codes[index]))
    if (missing.length > 0) {
      return failed(
        `No session or job can start in an image, because this server lacks ${missing.join(', ')}.`,
        'Create or mount these paths. Or remove them from images.binds, and restart the Launcher.',
      )
    }
    const closed = binds.filter((_, index) => codes[index] === 'EACCES')
    if (closed.length > 0) return skipped(`This account may not examine ${closed.join(', ')}.`)
    return ok('All paths of images.binds exist.')
  },
}
