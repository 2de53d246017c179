import { Button } from '@mantine/core'

/** The button of rows and toolbars. */
export const SmallButton = Button.withProps({ size: 'compact-md', fz: 'sm', variant: 'default' })
