import type { ReactNode } from 'react'
import { IDE_NAMES } from '../../config/ide-names.ts'
import type { Language } from '../../environments/language-version.ts'
import { useVersions } from '../api/queries.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { automaticLabel } from '../new-session/automatic-version.ts'
import { versionOption } from '../new-session/offered-versions.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import { Section } from './section.tsx'
import { useSettings } from './use-settings.ts'

const LAST = 'last:'
const LANGUAGES: readonly { language: Language; title: string }[] = [
  { language: 'python', title: 'Python' },
  { language: 'r', title: 'R' },
]

/** The default choices in the dialog for a new session. */
export function NewSessionsSection(): ReactNode {
  const [settings, change] = useSettings()
  const { data: versions = [], isSuccess } = useVersions()
  return (
    <Section title="New sessions">
      <ValueSelect
        label="IDE"
        data={[
          { value: null, label: 'Last chosen' },
          ...IDE_NAMES.map((ide) => ({ value: ide, label: ideTitle({ ide }) })),
        ]}
        value={settings.ide}
        onChange={(value) => change({ ide: value })}
      />
      {LANGUAGES.map(({ language, title }) => {
        const found = versions.filter((version) => version.language === language)
        const chosen = settings[language]
        const gone =
          chosen !== null && chosen !== '' && !found.some(({ id }) => id === chosen)
            ? [{ value: chosen, label: isSuccess ? `${chosen} (not found)` : chosen }]
            : []
        return (
          <ValueSelect
            key={language}
            label={title}
            description={
              isSuccess && found.length === 0 ? `No ${title} was found on the server.` : undefined
            }
            data={[
              { value: LAST, label: 'Last chosen' },
              { value: '', label: automaticLabel(language, versions, { folder: '' }) },
              ...found.map(versionOption),
              ...gone,
            ]}
            value={chosen ?? LAST}
            onChange={(value) => change({ [language]: value === LAST ? null : value })}
          />
        )
      })}
    </Section>
  )
}
