import { Stack, useMantineColorScheme } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import { useMe } from '../api/queries.ts'
import { CredentialsSection } from '../credentials/credentials-section.tsx'
import { SecretsSection } from '../credentials/secrets-section.tsx'
import { ShortcutList } from '../keyboard/shortcut-list.tsx'
import { PageTitle, usePageHeading } from '../shell/page.tsx'
import { MailSection } from './mail-section.tsx'
import { NewSessionsSection } from './new-sessions-section.tsx'
import { NotifySetting } from './notify-setting.tsx'
import { Section } from './section.tsx'
import styles from './settings.module.css'
import { SwitchSetting } from './switch-setting.tsx'
import { useSettings } from './use-settings.ts'
import { HomeNavigation } from '../home/home-head.tsx'

export function SettingsPage(): ReactNode {
  const heading = usePageHeading('Settings')
  const me = useMe().data
  return (
    <>
      <HomeNavigation />
      <Stack gap="lg" maw="46rem">
        <PageTitle ref={heading}>Settings</PageTitle>
        {me?.hasCredentials && <CredentialsSection />}
        <AppearanceSection />
        <NewSessionsSection />
        <SecretsSection />
        {me?.hasMail && <MailSection />}
        <Section title="Tabs and notifications">
          <OpenSetting />
          <NotifySetting />
        </Section>
        <Section title="Keyboard">
          <ShortcutsSetting />
        </Section>
        <AboutSection />
      </Stack>
    </>
  )
}

/** The version and server, with links to the API. */
function AboutSection(): ReactNode {
  const me = useMe().data
  return (
    <>
      <Section title="API">
        <div>
          Scripts can use Atelier through its API, with <Link href="/tokens">API tokens</Link>. For
          all operations, see the{' '}
          <a href="/api/v1/openapi.json" target="_blank" rel="noopener">
            OpenAPI document
          </a>
          .
        </div>
      </Section>
      <Section title="About">
        <dl className={styles['facts']}>
          <dt>Version</dt>
          <dd>Atelier {me?.version ?? '…'}</dd>
          <dt>Server</dt>
          <dd>{me?.host ?? '…'}</dd>
          <dt>Signed in as</dt>
          <dd>{me?.user ?? '…'}</dd>
          <dt>Settings</dt>
          <dd>Kept in this browser only, except for secrets, connections and mail.</dd>
        </dl>
      </Section>
    </>
  )
}

function AppearanceSection(): ReactNode {
  const { colorScheme, setColorScheme } = useMantineColorScheme()
  const [{ density }, change] = useSettings()
  return (
    <Section title="Appearance">
      <RadioSetting
        label="Colours"
        name="colours"
        options={[
          { value: 'auto', label: 'Match system' },
          { value: 'light', label: 'Light' },
          { value: 'dark', label: 'Dark' },
        ]}
        value={colorScheme}
        onChange={setColorScheme}
      />
      <RadioSetting
        label="List density"
        name="density"
        options={[
          { value: 'comfortable', label: 'Comfortable' },
          { value: 'compact', label: 'Compact' },
        ]}
        value={density}
        onChange={(value) => change({ density: value })}
      />
    </Section>
  )
}

function OpenSetting(): ReactNode {
  const [{ openIn }, change] = useSettings()
  return (
    <RadioSetting
      label="Open sessions in"
      name="open-in"
      options={[
        { value: 'new-tab', label: 'A new tab' },
        { value: 'same-tab', label: 'The same tab' },
      ]}
      value={openIn}
      onChange={(value) => change({ openIn: value })}
    />
  )
}

/** The switch for single-key shortcuts. Users of speech input may need to turn them off. */
function ShortcutsSetting(): ReactNode {
  const [{ shortcuts }, change] = useSettings()
  return (
    <>
      <SwitchSetting
        label="Keyboard shortcuts"
        description="Single keys that work while you are not typing."
        checked={shortcuts}
        onChange={(checked) => change({ shortcuts: checked })}
      />
      {shortcuts && <ShortcutList />}
    </>
  )
}

/** A setting with a few options, shown as radio buttons. */
function RadioSetting<T extends string>({
  label,
  name,
  options,
  value,
  onChange,
}: {
  label: string
  name: string
  options: readonly { readonly value: T; readonly label: string }[]
  value: T
  onChange: (value: T) => void
}): ReactNode {
  return (
    <fieldset className={styles['group']}>
      <legend className={styles['legend']}>{label}</legend>
      <div className={styles['options']}>
        {options.map((option) => (
          <label key={option.value} className={styles['option']}>
            <input
              type="radio"
              name={name}
              checked={option.value === value}
              onChange={() => onChange(option.value)}
            />
            {option.label}
          </label>
        ))}
      </div>
    </fieldset>
  )
}
