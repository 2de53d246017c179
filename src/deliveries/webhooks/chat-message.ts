export const WEBHOOK_FORMATS = ['json', 'slack', 'mattermost', 'teams'] as const

export type WebhookFormat = (typeof WEBHOOK_FORMATS)[number]

/** Returns the body that a chat service accepts. `text` may come from a user, so it can neither mention people nor become a link. */
export function chatMessage(
  format: Exclude<WebhookFormat, 'json'>,
  text: string,
  link: string | undefined,
): object {
  const lastLine = link === undefined ? '' : `\n${link}`
  if (format === 'mattermost') {
    // Mattermost rewrites Slack's <!channel> and <url|title> before it reads the code block.
    const code = text.replaceAll('`', "'").replaceAll('<', '‹')
    return { text: `\`\`\`text\n${code}\n\`\`\`${lastLine}` }
  }
  if (format === 'slack') {
    const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
    const texts = [
      { type: 'plain_text', text: escaped, emoji: false },
      ...(link === undefined ? [] : [{ type: 'mrkdwn', text: `<${link}|Open in Atelier>` }]),
    ]
    return {
      text: escaped,
      mrkdwn: false,
      blocks: texts.map((each) => ({ type: 'section', text: each })),
    }
  }
  const content = {
    type: 'AdaptiveCard',
    version: '1.2',
    // Unlike a TextBlock, a TextRun has no Markdown.
    body: [{ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text }] }],
    actions:
      link === undefined ? [] : [{ type: 'Action.OpenUrl', title: 'Open in Atelier', url: link }],
  }
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
  }
}
