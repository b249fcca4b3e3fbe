// renewals.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_renewals.py.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { layoutFaults } from './layout.mjs';
import { signInByLink } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { product, sandbox, people } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

await onEachScreen(site, async (page, screen) => {
  async function checkPage(name) {
    await assertAccessibleOn(screen, page, name);
    // The tabs of staff pages scroll sideways, which counts as cut off.
    if (!name.startsWith('seller')) assert.deepEqual(await layoutFaults(page), [], `${screen}, ${name}`);
    await page.screenshot({ path: `${images}/renewal-${name}-${screen}.png`, scale: 'css', fullPage: true });
  }
  async function signInAs(role, path) {
    await page.goto('about:blank');
    await page.context().clearCookies();
    await signInByLink(page, site, people[screen][role]);
    await page.goto(site + path);
  }

  await page.goto(`${site}/shop/${product}`);
  await page.getByRole('link', { name: 'One month for $20' }).waitFor();
  await checkPage('offer');
  await page.getByRole('link', { name: 'Subscribe for $20 a month' }).click();
  await page.getByText('Sign in to subscribe to “Python club” for $20 a month.').waitFor();
  await signInAs('buyer', new URL(page.url()).searchParams.get('next'));
  const button = await page.getByRole('button', { name: 'Subscribe for $20 a month' }).boundingBox();
  assert.ok(button.y + button.height < page.viewportSize().height, 'the button is below the first screen');
  const consent = page.getByLabel('Renew automatically');
  assert.equal(await consent.isChecked(), false);
  await page.getByText(/Next payment: \$20 on \d+ \w+ \d{4}/).waitFor();
  await consent.check();
  await checkPage('checkout');
  await page.getByText('Other payment methods').click();
  await page.getByText(/Next payment: 1.500.* on/).waitFor();
  await page.locator('#order button[value^=yookassa]').click();
  await page.waitForURL(`${sandbox}/**`);
  await page.locator('#pay').click();
  await page.getByRole('heading', { name: 'Payment successful' }).waitFor();
  await page.getByText(/^Next payment:/).waitFor();
  await checkPage('paid');

  await page.goto(`${site}/purchases`);
  await checkPage('purchases');
  await page.getByRole('link', { name: /^Manage or cancel/ }).click();
  await page.getByText('Change payment method').click();
  await checkPage('subscription');
  await page.getByRole('button', { name: 'Cancel subscription' }).click();
  await page.getByRole('heading', { name: 'Subscription cancelled' }).waitFor();
  await page.getByText('Access until').waitFor();
  await checkPage('cancelled');

  await signInAs('failing', '/purchases');
  await checkPage('past-due');
  await page.getByRole('link', { name: /^Pay / }).click();
  await page.getByText(/insufficient funds.*Payment is due by/).waitFor();
  await checkPage('failed');

  await signInAs('author', '/admin/sales/subscriptions?state=past_due');
  const tile = (name) => page.locator('.figures > div', { hasText: name }).locator('strong').innerText();
  assert.equal(await tile('Subscribers'), '1');
  assert.match(await tile('Monthly recurring revenue'), /1.500/);
  assert.equal(await tile('Cancellations in 30 days'), screen === 'desk' ? '1' : '2');
  await checkPage('seller');
  await page.getByRole('link', { name: 'Python club' }).click();
  await page.getByText('End this subscription').click();
  await checkPage('seller-order');
}, [], [sandbox]);
