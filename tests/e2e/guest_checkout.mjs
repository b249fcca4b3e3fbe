// guest_checkout.mjs SITE SANDBOX PICTURES PRODUCT PORT STUDENT EVENT: the second part of tests/e2e/test_shop.py, and its
// mail server. On the desktop an anonymous visitor buys by an email address alone, another by Telegram. On the phone a
// student buys by Stepik, comes back by Telegram, and keeps one account.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { SMTPServer } from 'smtp-server';
import { assertAccessible } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';

const [site, sandbox, images, product, port, student, event] = process.argv.slice(2);
const atYooKassa = `${sandbox}/yookassa/pay/*`;

const mailbox = new EventEmitter();
const server = new SMTPServer({
  authOptional: true,
  disabledCommands: ['STARTTLS'],
  onData(stream, session, done) {
    let text = '';
    stream.on('data', (chunk) => { text += chunk; });
    stream.on('end', () => {
      mailbox.emit(session.envelope.rcptTo[0].address, text);
      done();
    });
  },
});
await new Promise((listening) => server.listen(Number(port), '127.0.0.1', listening));

await onEachScreen(site, async (page, screen) => {
  let taps = 0;
  const tap = async (control) => { taps += 1; await control.click(); };
  const link = (name) => page.getByRole('link', { name }).first();
  const button = (name) => page.getByRole('button', { name }).first();
  const checkPage = async (name) => {
    await assertAccessible(page, `${name}, ${screen}`);
    await page.screenshot({ path: `${images}/entry-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  const clickBuy = async () => {
    await page.goto(`${site}${product}`);
    await tap(link(/^Buy for/));
    await page.getByText(/^Sign in to buy “Python at once” for 1,500/).waitFor();
  };
  const payOrder = async () => {
    await page.waitForURL(atYooKassa); // the order goes on by itself
    await tap(button(/^Pay .*1,500/));
    await page.getByRole('heading', { name: /^Payment (successful|received)/ }).waitFor();
    await page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  };
  const signInByEmail = async (address) => {
    assert.equal(await page.locator('main :is(button, .button)').first().innerText(), 'Send code');
    const message = once(mailbox, address, { signal: AbortSignal.timeout(120_000) });
    await page.getByLabel('Email for receipt').fill(address);
    await tap(button('Send code'));
    await page.getByRole('heading', { name: 'Check your email' }).waitFor();
    await page.reload();
    await checkPage('digits');
    const [text] = await message;
    await page.getByLabel('Verification code').fill(text.match(/^(\d{8})\r$/m)[1]);
    await tap(button('Sign in'));
  };
  const consentOnStepik = () => tap(page.locator(`button[name=allow][value="${student}"]`));

  await clickBuy();
  await checkPage('sign-in');
  if (screen === 'desk') {
    await signInByEmail('stranger@example.org');
    await payOrder();
    assert.ok(taps <= 4, `${taps} taps`);
    console.log(`desk: bought by an e-mail address alone in ${taps} taps`);

    await forgetCookies(page);
    taps = 0;
    await clickBuy();
    await page.getByLabel('Email for receipt').fill('telegram@example.org'); // YooKassa needs one, and Telegram provides none
    await tap(link('Sign in with Telegram'));
    await tap(page.locator('ul.card a').last());
    await payOrder();
    await checkPage('paid-by-telegram');
    assert.ok(taps <= 4, `${taps} taps`);
    console.log(`desk: from "Buy" by Telegram to a playing video in ${taps} taps`);
    return;
  }

  await tap(link('Sign in with Stepik'));
  await consentOnStepik();
  await payOrder();
  assert.ok(taps <= 4, `${taps} taps`);
  console.log(`phone: bought by Stepik in ${taps} taps`);

  // Weeks later. A consent works once, and the sandbox signs another one each second.
  let used = '';
  const consentInTelegram = async () => {
    const person = page.locator('ul.card a').first();
    while (await person.getAttribute('href').then((href) => new URL(href).hash) === used) await page.reload();
    used = new URL(await person.getAttribute('href')).hash;
    await person.click();
  };
  await forgetCookies(page, { name: 'session' });
  await clickBuy();
  await link('Sign in with Telegram').click();
  await link('Decline').click();
  await link('Try another method').click();
  await page.getByText(/^Sign in to buy/).waitFor();
  await link('Sign in with Telegram').click();
  await consentInTelegram();
  await page.getByRole('heading', { name: 'Already have an account?' }).waitFor();
  await checkPage('been-before');
  await link('Sign in with Stepik').click();
  await consentOnStepik();
  await page.getByRole('heading', { name: 'Welcome back' }).waitFor();
  await checkPage('add-way');
  await button('Link Telegram').click();
  await link('Log in with Telegram').click();
  await consentInTelegram();
  await page.waitForURL((url) => url.origin === site && !url.pathname.startsWith('/login'));
  assert.equal(await page.getByRole('button', { name: /^Buy for/ }).count(), 0);
  await page.goto(`${site}/profile/merge`);
  await checkPage('join');

  await forgetCookies(page);
  taps = 0;
  await page.goto(site + event);
  assert.match(await page.locator('.purchase-box').innerText(), /Add promo code.*tax ID \d+.*\d+\sdays/s);
  await tap(link(/^Buy for 700/));
  await page.getByText(/^Sign in to buy “Live coding: Entry” for 700/).waitFor();
  await signInByEmail('guest@example.org');
  await page.waitForURL(atYooKassa);
  await tap(button(/^Pay .*700/));
  await page.getByRole('img', { name: 'QR code for check-in' }).waitFor();
  assert.match(await page.locator('.purchase').innerText(), /19:00 \(Moscow, UTC\+3\).*Tverskaya 7/s);
  await checkPage('ticket');
  assert.equal(taps, 4);
}, [], [sandbox]);
process.exit(0);
