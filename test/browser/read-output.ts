import { readFile, writeFile } from 'node:fs/promises'
import type { Test } from 'tap'
import { dataDirectory } from '../fixtures/atelier.ts'
import { overflowOf } from '../fixtures/clients/axe.ts'
import { JobScripts, submit } from '../fixtures/jobs/jobs.ts'
import { until } from '../fixtures/until.ts'
import { LogReader, type SeenLine } from './log-reader.ts'
import { checkPage } from './scene-check.ts'
import { sharedBrowser } from './shared-browser.ts'

/** The size of a job's output, and the lines that the test looks for. */
interface PrintedOutput {
  readonly lines: number
  /** The number of the only line with the word "needle". */
  readonly needle: number
  /** The number of the line that the test jumps to. */
  readonly wanted: number
  /** A text that occurs in eleven lines. */
  readonly elevenTimes: string
  /** How thoroughly the page is checked for accessibility. */
  readonly looks: 'thorough' | 'brief'
}

/**
 * Returns a script that prints the lines and pauses in the middle. Each line contains its number, so that tests detect
 * lost and repeated lines in any part of the output.
 */
function printing({ lines, needle }: PrintedOutput): string {
  const half = lines / 2
  const part = (from: number, to: number) => `awk 'BEGIN {
  for (n = ${from}; n <= ${to}; n++)
    printf "\\033[3%dmline %d\\033[0m of a long output%s \\033[38;5;%dm%s\\033[0m\\n", n % 8, n,
      n == ${needle} ? " with a nee\\033[1mdle\\033[0m" : "", n % 256, "in colours, some more text <b>"
}'`
  return `${part(1, half)}
until [ -e "$0.rest" ]; do sleep 0.1; done
${part(half + 1, lines)}
echo 'a warning' >&2`
}

/** Runs a job with this output, and reads the output on the job's page during and after the run. */
export async function readOutput(t: Test, printed: PrintedOutput): Promise<void> {
  const { lines: count, needle, wanted, elevenTimes, looks } = printed
  const { page, user, address, screenshot, errors } = await sharedBrowser(t)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const log = new LogReader({ page })
  const inAll = (lines: number) => page.getByText(`${lines.toLocaleString('en-US')} lines`)

  const script = await scripts.write(
    'print.sh',
    `${printing(printed)}
until [ -e "$0.go" ]; do sleep 0.1; done
for n in 1 2 3 4 5; do printf '\\r%d0 %%' $n; sleep 0.1; done
printf '\\rdone\\n'
for n in 1 2 3 4 5; do echo "live $n"; done
until [ -e "$0.more" ]; do sleep 0.1; done
for n in $(seq 6 30); do echo "live $n"; done
until [ -e "$0.end" ]; do sleep 0.1; done
exit 3`,
  )
  const job = await submit(user, { script, args: ['--folds', '10'] })

  await t.test(
    'the output opens at the end, and a reload neither loses nor repeats lines',
    async (t) => {
      await page.goto(`${address}/jobs/${job.id}`)
      await page.getByRole('heading', { name: 'print.sh', level: 1 }).waitFor()
      await log.untilLast(/^line \d{5,} /)
      checkLines(t, await log.lines())
      await writeFile(`${script}.rest`, '')
      await page.reload()
      checkLines(
        t,
        (await log.lines()).filter(({ text }) => text !== 'a warning'),
      )
      await inAll(count + 1).waitFor()
      const seen = await log.untilLast(/^a warning$/)
      t.equal(seen.at(-1)?.number, count + 1)
      checkLines(t, seen.slice(0, -1))
    },
  )

  await t.test(
    'the output scrolls by scroll bar, wheel and keys, and renders only nearby lines',
    async (t) => {
      await log.region.evaluate(scrollToPart, 0.5)
      const middle = await until(async () => {
        const seen = await log.lines()
        return Math.abs((seen[0]?.number ?? 0) - count / 2) < 1000 ? seen : null
      })
      checkLines(t, middle)
      const from = middle[0]?.number ?? 0
      await log.region.hover()
      // The page corrects the scroll bar after scrolling stops, which may cancel a wheel event at that moment.
      const turnWheel = (by: number, isThere: (first: number) => boolean) =>
        until(async () => {
          if (isThere((await log.lines())[0]?.number ?? 0)) return true
          await page.mouse.wheel(0, by)
          return false
        })
      await turnWheel(100, (first) => first >= from + 25 && first < from + 1000)
      await turnWheel(-100, (first) => first <= from + 5 && first > from - 1000)
      await log.region.focus()
      await page.keyboard.press('Home')
      const firstPage = await log.untilFirst(1)
      await page.keyboard.press('PageDown')
      const second = await until(async () => {
        const seen = await log.lines()
        return (seen[0]?.number ?? 0) > 0.7 * firstPage.length ? seen : null
      })
      checkLines(t, second)
      await page.keyboard.press('End')
      await log.untilLast(count + 1)
      t.ok((await log.rows()) < 200, 'the page contains only a few of the lines')
      await page.getByLabel('Go to line').fill(wanted.toLocaleString('en-US'))
      await page.keyboard.press('Enter')
      const there = await until(async () => {
        const seen = await log.lines()
        return seen.some(({ number }) => number === wanted) ? seen : null
      })
      checkLines(t, there)
    },
  )

  await t.test('the page does not interpret the output as HTML', async (t) => {
    t.equal(await log.region.locator('b').count(), 0)
    t.match((await log.lines())[0]?.text, /<b>$/)
  })

  await t.test('the server searches the output', async (t) => {
    const found = page.getByRole('search', { name: 'Output' }).getByRole('status')
    await page.keyboard.press('Control+f')
    await page.keyboard.type('a NEEDLE')
    await page.keyboard.press('Enter')
    const mark = log.region.locator('mark')
    await mark.first().waitFor()
    t.equal(
      (await mark.allTextContents()).join(''),
      'a needle',
      'the match includes text in two styles',
    )
    t.ok((await log.lines()).some(({ number }) => number === needle))
    await found.getByText('1 of 1 line').waitFor()
    await screenshot(page, 'job-output-search')
    await page.getByRole('button', { name: 'Match case' }).click()
    await found.getByText('No line matches').waitFor()
    await page.getByLabel('Search the output').fill(elevenTimes)
    await page.keyboard.press('Enter')
    await found.getByText(/^1 of 11 lines|^Line /).waitFor()
    await found.getByText(/of 11 lines/).waitFor()
    const first = await marked(log)
    await page.getByRole('button', { name: 'Next match' }).click()
    await until(async () => (await marked(log)) !== first)
    await page.getByRole('button', { name: 'Previous match' }).click()
    await until(async () => (await marked(log)) === first)
    await page.getByLabel('Search the output').press('Escape')
    await until(async () => (await mark.count()) === 0)
  })

  await t.test('the page follows new output until the user scrolls up', async (t) => {
    await page.getByRole('button', { name: /^Jump to the end/ }).click()
    await log.untilLast(count + 1)
    await scripts.release(script)
    await log.untilLast(/^live 5$/)
    await log.region.hover()
    await page.mouse.wheel(0, -400)
    await page.getByRole('button', { name: 'Jump to the end', exact: true }).waitFor()
    await writeFile(`${script}.more`, '')
    await page.getByRole('button', { name: 'Jump to the end, 25 new lines' }).waitFor()
    await inAll(count + 32).waitFor()
    t.not((await log.lines()).at(-1)?.text, 'live 30')
    await page.getByRole('button', { name: /^Jump to the end/ }).click()
    const seen = await log.untilLast(/^live 30$/)
    const texts = seen.map(({ text }) => text)
    const end = ['done', ...Array.from({ length: 30 }, (_, n) => `live ${n + 1}`)]
    // The box may have room for fewer lines than these.
    t.strictSame(texts.slice(-end.length), end.slice(-texts.length))
  })

  await t.test('the page shows the exit code and resource usage of the job', async () => {
    // A chart needs at least two samples.
    await until(async () => {
      const path = `/api/v1/jobs/${job.id}/usage`
      return (await user.request<{ samples: unknown[] }>('GET', path)).body.samples.length > 1
    })
    await scripts.finish(script)
    await page.getByText('Failed', { exact: true }).waitFor()
    await page.getByText('3: error').waitFor()
    await page.getByText(/ CPU time/).waitFor()
    await page.getByText(/^CPU: latest .* peak /).waitFor()
    await page.getByText(/^Memory: latest .* peak /).waitFor()
    await page.locator('.recharts-area-curve').nth(1).waitFor()
    await page.getByText(/^Memory: latest/).scrollIntoViewIfNeeded()
    await screenshot(page, 'job-usage')
  })

  await t.test('the download contains the unchanged output', async (t) => {
    const downloading = page.waitForEvent('download')
    await page.getByRole('link', { name: 'Download' }).click()
    const download = await downloading
    t.match(download.suggestedFilename(), /^print\.sh-.*\.txt$/)
    const lines = (await readFile((await download.path()) ?? '', 'utf8')).split('\n')
    t.equal(lines.length - 1, count + 32)
    const wrong = lines
      .slice(0, count)
      .filter((line, n) => !line.includes(`mline ${n + 1}\u001b[0m of`))
    t.strictSame(wrong, [])
  })

  await t.test('the page is accessible in both colour schemes and on small screens', async (t) => {
    await checkPage(t, { screenshot, page, name: 'job-output', looks, complete: () => log.lines() })
    await page.setViewportSize({ width: 640, height: 800 })
    t.equal(await overflowOf(page), 0, 'the page fits into a window at 200 % zoom')
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.getByRole('button', { name: 'Wrap' }).click()
    await log.untilLast(/^live 30$/)
    await log.region.focus()
    await page.keyboard.press('Home')
    checkLines(t, await log.untilFirst(1))
  })

  t.strictSame(errors(), [], 'no console errors from Atelier pages')
  t.equal(await scripts.runs(script), 1)
}

function checkLines(t: Test, seen: readonly SeenLine[]): void {
  const wrong = seen.filter(({ number, text }, at) => {
    const right = `line ${number} of`
    // The last line may still be incomplete.
    return !text.startsWith(right) && !(at === seen.length - 1 && right.startsWith(text))
  })
  t.strictSame(wrong, [], `all ${seen.length} visible lines have the correct number`)
}

async function marked(log: LogReader): Promise<string | null> {
  return log.region.locator('[data-current]').getAttribute('data-line')
}

function scrollToPart(element: { scrollTop: number; scrollHeight: number }, part: number): void {
  element.scrollTop = element.scrollHeight * part
}
