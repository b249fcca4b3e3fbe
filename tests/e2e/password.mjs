// password.mjs SITE PICTURES PORT: the browser's part of tests/e2e/test_password.py, and its mail server. The last line it prints is
// what must not be in a log.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { SMTPServer } from 'smtp-server';
import { assertAccessibleOn } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';

const [site, images, port] = process.argv.slice(2);
await mkdir(images, { recursive: true });

// The first attempt to deliver a password link and an email change link is deferred, as greylisting does.
const postponed = ['desk@example.org', 'new-phone@example.org'];
const emails = [];
const seen = new Set();
const server = new SMTPServer({
  authOptional: true,
  disabledCommands: ['STARTTLS'],
  onRcptTo({ address }, session, done) {
    if (address.startsWith('refused')) return done(Object.assign(new Error('no such person'), { responseCode: 550 }));
    if (postponed.includes(address) && !seen.has(address)) {
      seen.add(address);
      return done(Object.assign(new Error('come again'), { responseCode: 451 }));
    }
    return done();
  },
  onData(stream, session, done) {
    let text = '';
    stream.on('data', (chunk) => { text += chunk; });
    stream.on('end', () => {
      emails.push({ to: session.envelope.rcptTo[0].address, text });
      done();
    });
  },
});
await new Promise((listening) => server.listen(Number(port), '127.0.0.1', listening));

const plain = (text) => Buffer.from(text.replace(/=\r\n/g, '').replace(/=([0-9A-F]{2})/g, (_, hex) =>
  String.fromCharCode(Number.parseInt(hex, 16))), 'latin1').toString('utf8');

// Returns the newest email to `address` that contains `part`. No email is returned twice.
async function waitForEmail(address, part) {
  for (let attempt = 0; attempt < 1200; attempt += 1) {
    const found = emails.findLast((l) => l.to === address && !l.isFound && plain(l.text).includes(part));
    if (found) return Object.assign(found, { isFound: true });
    await new Promise((later) => { setTimeout(later, 100); });
  }
  throw new Error(`no email to ${address} contains ${part}`);
}

const secrets = [];
await onEachScreen(site, async (page, screen) => {
  const email = `${screen}@example.org`;
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/password-${screen}-${name}.png`, scale: 'css' });
  };
  const requestPasswordLink = async (address) => {
    await page.goto(`${site}/login?next=%2Fprofile`);
    await page.locator('details.sign-in-methods > summary').click();
    await page.getByRole('link', { name: 'Sign in with password' }).click();
    await checkPage('sign-in');
    await page.getByRole('link', { name: 'Set or reset password' }).click();
    await page.getByLabel('Email').fill(address);
    await checkPage('letter');
    await page.getByRole('button', { name: 'Send email' }).click();
    await page.getByText('If an account with this email address exists').waitFor();
  };
  const setPassword = async (password) => {
    const message = await waitForEmail(email, '/login/password/set?token=');
    const link = plain(message.text).match(/http:\S+token=[0-9a-f]{64}/)[0];
    assert.ok(link.startsWith(`${site}/login/password/set?token=`));
    secrets.push(link.slice(-64), password);
    await page.goto(link);
    await page.getByLabel('New password').fill(password);
    await page.getByLabel('Confirm password').fill(password);
    await checkPage('set');
    await page.getByRole('button', { name: 'Set password and sign in' }).click();
    await page.waitForURL(`${site}/dashboard`);
    return message;
  };

  await requestPasswordLink(screen === 'desk' ? 'refused@example.org' : 'nobody@example.org');
  await requestPasswordLink(email);
  const first = await setPassword(`the first of ${screen}`);
  assert.match(first.text, screen === 'desk' ? /^Subject: Set your password \| Coursegate\r$/m : /^Subject: =\?UTF-8\?B\?/m);
  assert.match(first.text, /^From: "Coursegate" <site@example\.org>\r$/m);

  await forgetCookies(page);
  await requestPasswordLink(email);
  await setPassword(`the second of ${screen}`);
  await waitForEmail(email, screen === 'desk' ? '- Password changed' : '- Пароль змінено');
  await forgetCookies(page);
  await page.goto(`${site}/login/password?next=%2Fprofile`);
  await page.getByLabel('Email').fill(email);
  await page.getByLabel('Password').fill(`the first of ${screen}`);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText('Incorrect email or password.').waitFor();
  await page.getByLabel('Email').fill(email);
  await page.getByLabel('Password').fill(`the second of ${screen}`);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.waitForURL(`${site}/profile`);
  await page.locator('a[href="/profile/password"]').click();
  await checkPage('own');

  const renewed = `new-${screen}@example.org`; // in his language from here on
  await page.goto(`${site}/profile`);
  await page.locator('a[href="/profile/email"]').click();
  await page.locator('#email').fill(renewed);
  await checkPage('email');
  await page.locator('form[action="/profile/email"] button').click();
  await page.locator('[role=status]').waitFor();
  const [link] = plain((await waitForEmail(renewed, 'token=')).text).match(/http:\S+token=[0-9a-f]{64}/);
  secrets.push(link.slice(-64));
  await page.goto(link);
  await checkPage('email-confirm');
  await page.locator('form[action="/profile/email/confirm"] button').click();
  await page.waitForURL(`${site}/profile/email?changed=1`);
  await waitForEmail(email, renewed);
}, [/422/]);
server.close();
console.log(JSON.stringify({ secrets }));
