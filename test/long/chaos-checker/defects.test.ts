import { rm } from 'node:fs/promises'
import t from 'tap'
import { DEFECTS } from '../../chaos/defects.ts'
import { readHistory } from '../../chaos/history.ts'
import { RULES, type RuleName } from '../../chaos/rules/rules.ts'
import { runInSandbox } from '../../chaos/sandbox.ts'

/** A run ends with the first storm that shows its defect, which is nearly always the first one. */
const MAX_STORMS = 10

for (const defect of Object.keys(RULES) as RuleName[]) {
  t.test(`the rule of ${defect} finds that ${DEFECTS[defect].text}`, async (t) => {
    const say = (text: string) => t.comment(text.trimEnd())
    const { directory } = await runInSandbox({ seed: 1, minutes: MAX_STORMS, defect }, { say })
    const texts = RULES[defect](readHistory(directory)).map(({ text }) => text)
    const isFound = texts.some((text) => DEFECTS[defect].finding.test(text))
    t.ok(isFound, texts[0] ?? `no finding in ${directory}`)
    if (isFound) await rm(directory, { recursive: true })
  })
}
