// invite.mjs SITE PICTURES SCENARIO: an author makes a link and invites an address; both guests get to a playing video on a phone.
// tests/e2e/test_site.py runs it.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { launch, screens, showsBriefly } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { author, byLink, byAddress } = JSON.parse(scenarioJson);

const browser = await launch();
const open = async (shape) => {
  const page = await (await browser.newContext({ ...shape, locale: 'en-GB' })).newPage();
  page.setDefaultTimeout(120_000);
  return page;
};
async function checkPage(page, name) {
  await assertAccessible(page, name);
  await page.screenshot({ path: `${images}/invite-${name}.png`, scale: 'css' });
}

// Counts the taps on our pages. Stepik's own page takes one more.
let taps = 0;
async function tap(page, role, name) {
  taps += 1;
  await page.getByRole(role, { name }).first().tap();
}
async function signInByStepik(page, { user }) {
  await tap(page, 'link', 'Sign in with Stepik');
  await page.locator('input[name=user]').fill(String(user));
  await page.getByRole('button', { name: 'Authorize' }).tap();
}
async function watch(page) {
  await tap(page, 'button', /^Watch/);
  await page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
}

try {
  const desk = await open({ ...screens.desk, permissions: ['clipboard-read', 'clipboard-write'] });
  await signIn(desk, site, '/admin/guests', author);
  await desk.getByLabel('Email', { exact: true }).fill(byAddress.email);
  await desk.getByRole('button', { name: 'Invite', exact: true }).click();
  await desk.getByText('Send them the invitation yourself').waitFor();
  await checkPage(desk, 'address');

  await desk.goto(`${site}/admin/guests`);
  await desk.getByRole('link', { name: 'Create invite link' }).click();
  await desk.getByLabel('Number of people').fill('1');
  await checkPage(desk, 'form');
  await desk.getByRole('button', { name: 'Create link' }).click();
  const copy = desk.getByRole('button', { name: 'Copy text' });
  await showsBriefly(copy, 'Copied', () => copy.click());
  const [text, link] = (await desk.evaluate(() => navigator.clipboard.readText())).split('\n');
  assert.match(text, /^Vera invited you to/);
  await checkPage(desk, 'link');

  const phone = await open(screens.phone);
  await phone.goto(link);
  await phone.getByRole('heading', { name: /^Vera invited you to/ }).waitFor();
  await checkPage(phone, 'stranger');
  await tap(phone, 'link', 'Sign in and accept');
  await signInByStepik(phone, byLink);
  await tap(phone, 'button', 'Accept invitation');
  await watch(phone);
  assert.equal(taps, 4);
  console.log(`a stranger with a link: the video plays after ${taps} taps`);

  taps = 0;
  const other = await open(screens.phone);
  await other.goto(link);
  await other.getByText('This invitation has already been used.').waitFor();
  await checkPage(other, 'used-up');
  await other.goto(`${site}/login`);
  await signInByStepik(other, byAddress);
  await watch(other);
  assert.equal(taps, 2);
  console.log(`an invited address, without its link: the video plays after ${taps} taps`);

  await desk.reload();
  await desk.getByText(byLink.email).waitFor();
  await checkPage(desk, 'who-came');
} finally {
  await browser.close();
}
