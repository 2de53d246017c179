import { notifications } from '@mantine/notifications'
import { problemText } from './problems-by-field.ts'

/** Shows a notification about a failed action, with the server's message, until the user closes it. */
export function showProblem(title: string, error: Error): void {
  notifications.show({ color: 'red.9', title, message: problemText(error), autoClose: false })
}
