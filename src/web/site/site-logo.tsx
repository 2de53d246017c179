import type { ReactNode } from 'react'
import { useSite } from './use-site.ts'

/** The logo of the site, hidden from screen readers because the name is always beside it. */
export function SiteLogo({ height }: { height: number }): ReactNode {
  const { logoUrl, isKnown } = useSite()
  const style = {
    maxWidth: height * 4,
    objectFit: 'contain',
    alignSelf: 'start',
    visibility: isKnown ? 'visible' : 'hidden',
  } as const
  return <img src={logoUrl ?? '/favicon.svg'} alt="" height={height} style={style} />
}
