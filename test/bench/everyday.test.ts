import t from 'tap'
import { everydayResult, type Row } from '../../bench/everyday/everyday-result.ts'

const row = (name: string, target: number | undefined, ...ours: number[]): Row => ({
  name,
  size: 2000,
  unit: 'files',
  through: 'API',
  plainTool: 'cp',
  target,
  rounds: ours.map((ms) => ({ ours: ms, plain: 10 })),
})

t.test('the worst ratio comes first, and only rows with a target are judged', async (t) => {
  const rows = [row('zip', 2, 10, 20, 900), row('list', undefined, 90), row('move', 5, 60)]
  const { grids, verdicts } = everydayResult(1, rows)
  t.strictSame(
    grids?.[0]?.rows.map(({ name, cells }) => [name.split(',')[0], cells[0]]),
    [
      ['list', 9],
      ['move', 6],
      ['zip', 2],
    ],
  )
  t.strictSame(
    verdicts?.map(({ holds }) => holds),
    [false, true],
  )
})
