import { Title } from '@mantine/core'
import type { ReactNode, RefObject } from 'react'
import { Link } from 'wouter'
import head from '../home/home-head.module.css'
import styles from './admin.module.css'
import { type ADMIN_PAGES, useAdminPages } from './use-may.ts'

type AdminTitle = (typeof ADMIN_PAGES)[number]['title']

/** The head of the administration pages: tabs for those that the user may open, and the actions of this one. */
export function AdminHead({
  title,
  heading,
  children,
}: {
  title: AdminTitle
  heading: RefObject<HTMLHeadingElement | null>
  children?: ReactNode
}): ReactNode {
  const pages = useAdminPages()
  return (
    <div className={head['head']}>
      <Title order={1} ref={heading} tabIndex={-1} className={head['title']}>
        {title}
      </Title>
      <nav aria-label="Administration" className={`${head['tabs']} ${styles['tabs']}`}>
        {pages.map((page) => (
          <Link
            key={page.to}
            href={page.to}
            className={head['tab'] ?? ''}
            aria-current={page.title === title ? 'page' : undefined}
          >
            {page.title}
          </Link>
        ))}
      </nav>
      <div className={head['actions']}>{children}</div>
    </div>
  )
}
