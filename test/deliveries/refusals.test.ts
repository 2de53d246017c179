import t from 'tap'
import { heloName } from '../../src/deliveries/mail/connection-options.ts'
import { finalCause } from '../../src/deliveries/mail/refusals.ts'

t.test('only an unknown recipient or the size is final', async (t) => {
  for (const [command, response, cause] of [
    ['RCPT TO', '550 5.1.1 <a@example.com>: Recipient address rejected', 'unknown recipient'],
    ['RCPT TO', '550-5.1.1 No such account\n550 5.1.1 Check the address', 'unknown recipient'],
    ['RCPT TO', '550 5.1.10 RESOLVER.ADR.RecipientNotFound', 'unknown recipient'],
    ['DATA', '550 5.1.1 User unknown', 'unknown recipient'],
    ['DATA', '552 5.3.4 Error: message file too big', 'too large'],
    ['DATA', '550 5.2.3 RESOLVER.RST.RecipSizeLimit', 'too large'],
    ['DATA', '552 Message size exceeds maximum permitted', 'too large'],
    ['RCPT TO', '554 5.7.1 <a@example.com>: Recipient address rejected: Access denied'],
    ['RCPT TO', '550 5.1.0 <a@example.com>: Sender address rejected: User unknown'],
    ['RCPT TO', '554 5.7.1 <unknown[10.5.1.1]>: Client host rejected'],
    ['RCPT TO', '550 5.1.1.7 is not allowed'],
    ['RCPT TO', '450 4.1.1 <a@example.com>: Recipient address rejected'],
    ['RCPT TO', '550 relay not permitted'],
    ['RCPT TO', '550-Unknown user\n550 Sender verify failed'],
    ['RCPT TO', '552 Too many recipients'],
    ['MAIL FROM', '550 5.1.1 User unknown'],
    ['DATA', '554 5.2.252 SendAsDenied'],
    ['DATA', '552 5.2.2 Mailbox full'],
    ['CONN', undefined],
  ] as const) {
    t.equal(finalCause({ command, response }), cause, `${command}: ${response}`)
  }
})

t.test('the greeting is always a domain name', async (t) => {
  const from = 'workbench@example.com'
  t.equal(heloName({ from }, 'node1.example.net'), 'node1.example.net')
  for (const host of ['node1', '10.0.0.1', 'localhost.localdomain'])
    t.equal(heloName({ from }, host), 'example.com', host)
  t.equal(heloName({ from, helo_name: 'a.example.org' }, 'node1.example.net'), 'a.example.org')
})
