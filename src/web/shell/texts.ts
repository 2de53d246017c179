import { Text, Title } from '@mantine/core'

/** An explanation or status beside the main content. */
export const Hint = Text.withProps({ size: 'sm', c: 'dimmed' })

/** A secondary line in a row or below a field. */
export const FinePrint = Text.withProps({ size: 'xs', c: 'dimmed' })

/** The name of what a row shows. */
export const RowName = Text.withProps({ span: true, fw: 600 })

export const SectionTitle = Title.withProps({ order: 2, size: 'h4' })

/** The text in place of a table without rows. */
export const EmptyNote = Text.withProps({
  c: 'dimmed',
  px: 'md',
  py: 'lg',
  bd: '1px dashed var(--atelier-line)',
  bdrs: 'lg',
})
