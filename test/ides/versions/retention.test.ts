import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t from 'tap'
import { DAY_MS, fit, thinOut } from '../../../src/ides/versions/retention.ts'

const IN_JUPYTER = `
import json, sys
from pathlib import Path
from atelier_history.retention import Version, fit, thin_out
versions, now, max_bytes = json.load(sys.stdin)
versions = [Version(each["replacedAt"] / 1000, Path(each["file"]), each["size"]) for each in versions]
print(json.dumps(sorted(str(each.file) for each in fit(thin_out(versions, now / 1000), max_bytes))))`

t.test('RStudio keeps the same versions as Jupyter, with which it shares them', async (t) => {
  const now = 20_000 * DAY_MS
  // Dense at first, and then back to 40 days.
  const versions = Array.from({ length: 700 }, (_, index) => ({
    replacedAt: now - index ** 3 * 10,
    file: `/history/${index % 3}.R/${index}`,
    size: (index * 7919) % 20_000,
  }))
  const cwd = fileURLToPath(new URL('../../../src/ides/jupyter', import.meta.url))
  for (const maxBytes of [2 ** 30, 2 ** 20, 0]) {
    const input = JSON.stringify([versions, now, maxBytes])
    const { stdout } = await execa('python3', ['-B', '-c', IN_JUPYTER], { cwd, input })
    const kept = fit(thinOut(versions, now), maxBytes).map(({ file }) => file)
    t.strictSame(kept.toSorted(), JSON.parse(stdout))
  }
})
