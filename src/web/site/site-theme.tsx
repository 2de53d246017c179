import { colorsTuple, type MantineColorSchemeManager, MantineProvider } from '@mantine/core'
import { type ReactNode, useEffect, useMemo } from 'react'
import { cssVariables, theme } from '../theme.ts'
import { siteShades } from './site-shades.ts'
import { useSite } from './use-site.ts'

/** Gives all pages the theme with the site's colour, and their tabs its logo. */
export function SiteTheme({
  schemes,
  children,
}: {
  schemes: MantineColorSchemeManager
  children: ReactNode
}): ReactNode {
  const { colour, logoUrl } = useSite()
  const own = useMemo(
    () =>
      colour === null
        ? theme
        : {
            ...theme,
            primaryColor: 'site',
            colors: { site: colorsTuple([...siteShades(colour)]) },
          },
    [colour],
  )
  useEffect(() => {
    const icon = document.querySelector('link[rel=icon]')
    if (logoUrl === null || icon === null) return
    icon.removeAttribute('type')
    icon.setAttribute('href', logoUrl)
  }, [logoUrl])
  return (
    <MantineProvider
      theme={own}
      cssVariablesResolver={cssVariables}
      defaultColorScheme="auto"
      colorSchemeManager={schemes}
    >
      {children}
    </MantineProvider>
  )
}
