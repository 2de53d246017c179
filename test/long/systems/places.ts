import { join } from 'node:path'
import { TEST_CACHE } from '../../fixtures/cache.ts'

/** The folder that install.sh fills. */
export const SYSTEMS = join(TEST_CACHE, 'systems')

/** The Debian packages of the host that installs the RPM, in alphabetical order. */
export const RPM_HOST = ['patchelf', 'postgresql', 'python3', 'rpm']
