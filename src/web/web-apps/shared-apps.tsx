import { Anchor, List, Title } from '@mantine/core'
import { IconExternalLink } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Hint } from '../shell/texts.ts'
import { useSharedApps } from './use-web-apps.ts'

/** The web apps that other users have opened for this one; nothing if there are none. */
export function SharedApps(): ReactNode {
  const { data = [] } = useSharedApps()
  if (data.length === 0) return null
  return (
    <section aria-labelledby="shared-apps">
      <Title order={2} size="h3" mt="xl" mb="sm" id="shared-apps">
        Web apps of others
      </Title>
      <List listStyleType="none" spacing="xs">
        {data.map(({ name, port, owner, url }) => (
          <List.Item key={url} icon={<IconExternalLink size={16} aria-hidden />}>
            <Anchor href={url} target="_blank" rel="noopener">
              {name === null ? `Port ${port}` : `${name}, port ${port}`}
            </Anchor>{' '}
            <Hint component="span">of {owner}</Hint>
          </List.Item>
        ))}
      </List>
    </section>
  )
}
