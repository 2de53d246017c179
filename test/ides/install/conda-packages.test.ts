import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'

const INSTALLER = join(import.meta.dirname, '../../../src/ides/install/install-conda-packages.py')

/** A stand-in for py-rattler that always crashes Python's shutdown. The real one does so only by chance. */
const RATTLER = `import atexit, os
from unittest.mock import AsyncMock, Mock
Gateway = PrefixRecord = VirtualPackage = Mock()
install = solve = AsyncMock(return_value=["r-base"])
atexit.register(os.kill, os.getpid(), 9)
`

t.test('a complete installation succeeds although py-rattler would crash afterwards', async (t) => {
  const folder = t.testdir({ 'rattler.py': RATTLER })
  const args = [INSTALLER, 'create', 'conda-forge', folder, 'env', 'r-base']
  const { exitCode, stdout } = await execa('python3', args, {
    env: { PYTHONPATH: folder },
    reject: false,
  })
  t.strictSame([exitCode, stdout], [0, 'env has 1 packages'])
})
