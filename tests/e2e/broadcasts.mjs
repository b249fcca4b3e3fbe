// Broadcasts to students, a part of tests/e2e/test_staff.py with a mail server of its own.
// Usage: broadcasts.mjs SITE PICTURES SCENARIO
// Of the four stuck students, Olga has the bot, Petro and Rita have only email, and Sam wants no broadcasts.
import assert from 'node:assert/strict';
import { SMTPServer } from 'smtp-server';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { port, chat, lesson, author, rita } = JSON.parse(scenarioJson);

const emails = [];
const decoded = (text) => Buffer.from(text.replace(/=\r\n/g, '').replace(/=([0-9A-F]{2})/g, (_, hex) =>
  String.fromCharCode(Number.parseInt(hex, 16))), 'latin1').toString('utf8');
const server = new SMTPServer({
  authOptional: true,
  disabledCommands: ['STARTTLS'],
  async onData(stream, session, done) {
    // The headers of the text part and the heading come before the text.
    const [head, , , ...body] = Buffer.concat(await stream.toArray()).toString().split('\r\n\r\n');
    const to = session.envelope.rcptTo[0].address.split('@')[0];
    // People of earlier tests get the notifications that have waited for a mail server. Those are ignored.
    if (['olga', 'petro', 'rita', 'sam', 'tom', 'ulla'].includes(to)) emails.push({ to, head, text: decoded(body.join('\r\n\r\n')) });
    done();
  },
});
await new Promise((listening) => { server.listen(port, '127.0.0.1', listening); });
const inTelegram = async () => (await (await fetch(chat)).json()).messages.filter((m) => m.text?.includes('Hello, Olga!') && m.text.includes('giving you trouble'));

async function waitUntilSent(page, result) {
  for (let attempt = 0; !await page.getByRole('status').getByText(result).isVisible(); ++attempt) {
    assert.ok(attempt < 200, `the page says: ${await page.getByRole('status').textContent()}`);
    await page.waitForTimeout(300);
    await page.reload();
  }
}

async function messageStuckStudents(page, checkPage) {
  let clicks = 0;
  page.on('framenavigated', () => { clicks += 1; });
  await page.getByRole('link', { name: 'Message these students' }).first().click();
  await page.getByText("4 students: 1 via Telegram, 2 by email, 1 unreachable").waitFor();
  await checkPage('ready');
  const [sent] = await Promise.all([page.waitForRequest((r) => r.method() === 'POST'), page.getByRole('button', { name: 'Send to 3 students' }).click()]);
  await page.getByRole('heading', { name: 'Need a hand?', level: 1 }).waitFor();
  assert.equal(clicks, 2);
  console.log(`from Today to the broadcast for all who are stuck: ${clicks} clicks`);
  const again = await page.evaluate((body) => Promise.all([1, 2].map(async () =>
    (await fetch('/admin/new-message', { method: 'POST', body: new URLSearchParams(body) })).url)), sent.postData());
  assert.deepEqual(again, [page.url(), page.url()]);
  await waitUntilSent(page, "Sent: 1 via Telegram, 2 by email, 1 unreachable.");
  await checkPage('sent');

  const [message, ...more] = await inTelegram();
  assert.equal(more.length, 0);
  assert.match(JSON.stringify(message.reply_markup), new RegExp(`/lessons/${lesson}\\?course=\\d+".*block-sender`));
  assert.deepEqual(emails.map((m) => m.to).sort(), ['petro', 'rita']);
  const petro = emails.find((m) => m.to === 'petro');
  assert.match(petro.text, new RegExp(`^Вітаю, Petro![^]*Перейти до уроку:\\s+${site}/lessons/${lesson}`));
  assert.ok(petro.head.includes(`Reply-To: <${author.email}>`) && petro.head.includes('List-Unsubscribe-Post: List-Unsubscribe=One-Click'));

  // Petro's mail program unsubscribes.
  const refused = await fetch(petro.head.match(/List-Unsubscribe: <(.*)>/)[1], { method: 'POST', body: new URLSearchParams('List-Unsubscribe=One-Click') });
  assert.equal(refused.status, 200);
  await page.goto(`${site}/admin/students?audience=stuck`);
  await page.getByRole('link', { name: 'Message (4)' }).click();
  await page.getByText("4 students: 1 via Telegram, 1 by email, 2 unreachable").waitFor();
  await page.getByText('2 of them have already received a message about this.').waitFor();
}

// All four have not passed the lesson, and neither have the two who are inactive.
async function scheduleAndCancel(page, checkPage) {
  await page.goto(`${site}/admin/students?audience=unpassed:${lesson}`);
  await page.getByText('Add a filter').click();
  await page.getByLabel('Person').selectOption({ label: 'is not in the group' });
  await page.getByLabel('Group', { exact: true }).selectOption({ label: 'Stuck for a week' });
  await checkPage('filter');
  await page.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('Except: Stuck for a week').waitFor();
  assert.deepEqual(await Promise.all(['Tom', 'Olga'].map((name) => page.getByRole('link', { name, exact: true }).count())), [1, 0]);
  await checkPage('filtered');
  await page.getByRole('link', { name: /^Message \(/ }).click();
  await page.getByLabel('Subject').fill('Tomorrow');
  await page.getByLabel('Message text').fill('See you tomorrow.');
  await page.getByRole('button', { name: 'Preview' }).click();
  await page.getByText('Send later').click();
  await page.getByLabel('Date and time').fill(new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 16));
  await page.getByRole('button', { name: /^Send to/ }).click();
  await page.getByRole('alert').getByText('clear the time').waitFor();
  await checkPage('schedule');
  await page.getByRole('button', { name: 'Schedule' }).click();
  await page.getByRole('status').getByText('Scheduled for').waitFor();
  await checkPage('scheduled');
  await page.getByRole('button', { name: 'Cancel sending' }).click();
  await page.getByText('Cancelled before sending.').waitFor();
}

async function offerToRita(page, checkPage) {
  await page.goto(`${site}/admin/students/${rita.id}`);
  await page.locator('#activity-message li', { hasText: 'Need a hand?' }).getByText('sent by email').waitFor();
  await page.getByRole('link', { name: 'Send message' }).click();
  await page.getByText('Edit message').click();
  await page.getByLabel('Message text').fill('Hello, {nmae}! Half price until Friday.');
  await page.getByLabel('This is a marketing message').check();
  await page.getByRole('button', { name: 'Preview' }).click();
  await page.getByRole('alert').getByText('misspelled').waitFor();
  await checkPage('refused');
  await page.getByLabel('Message text').fill('Hello, {{name}}! Half price until Friday.');
  await page.getByRole('button', { name: 'Preview' }).click();
  await page.getByText("1 student: 1 unreachable").waitFor();
  assert.equal(await page.getByRole('button', { name: /^Send/ }).count(), 0);

  const hers = await (await page.context().browser().newContext({ locale: 'en-GB' })).newPage();
  await signIn(hers, site, '/profile', rita);
  const box = hers.getByLabel('I agree to receive offers');
  assert.equal(await box.isChecked(), false);
  await box.check();
  await hers.locator('#notifications').getByRole('button', { name: 'Save' }).click();
  await hers.getByText('Saved.').waitFor();
  await hers.context().close();

  await page.reload();
  await page.getByText('Edit message').click();
  await page.getByLabel('Subject').fill('Until Friday');
  await page.getByRole('button', { name: 'Send to 1 student' }).click();
  await page.getByText('You edited the message, so it has not been sent yet.').waitFor();
  await page.getByRole('button', { name: 'Send to 1 student' }).click();
  await waitUntilSent(page, 'Sent: 1 by email.');
  assert.deepEqual(emails.slice(2).map((m) => `${m.to} ${m.text.split('\r\n')[0]}`), ['rita Hello, Rita! Half price until Friday.']);
}

// Tom has not been seen for 20 days, Ulla for two years.
async function enableAutomation(page, checkPage) {
  await page.goto(`${site}/admin/messages`);
  await checkPage('history');
  await page.getByRole('link', { name: 'Automated messages' }).click();
  await page.locator('#stuck').getByText('this would be sent to 0 students now').waitFor();
  await page.locator('#away').getByText('this would be sent to 1 student now').waitFor();
  await checkPage('automatic');
  await page.locator('#away').getByRole('button', { name: 'Enable' }).click();
  await page.locator('#away').getByText('This message is enabled.').waitFor();
  await page.goto(`${site}/admin/messages`);
  await page.getByRole('link', { name: 'Ready to continue?' }).click();
  await waitUntilSent(page, 'Sent: 1 by email.');
  assert.deepEqual(emails.slice(3).map((m) => m.to), ['tom']);
}

await onEachScreen(site, async (page, screen) => {
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/write-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  await signIn(page, site, '/admin', author);
  for (const step of screen === 'desk' ? [messageStuckStudents] : [offerToRita, enableAutomation, scheduleAndCancel]) await step(page, checkPage);
}, [/400 \(Bad Request\)/, /422/]); // 422: staff cannot sign in with an access code alone
server.close();
