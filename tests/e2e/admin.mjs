// admin.mjs SITE PICTURES PLAN COURSE: the browser's part of tests/e2e/test_admin.py, which does what a line on stdout asks for and
// answers with a line.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, plan, course] = process.argv.slice(2);
const students = JSON.parse(plan);
await mkdir(images, { recursive: true });

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
async function ask(...args) {
  process.stdout.write(`${args.join(' ')}\n`);
  await lines.next();
}

const rowOf = (page, email) => page.locator('#grants tr', { hasText: email });

// Checks how long after the grant's last change its row appeared. Both clocks are this machine's.
async function assertQuick(row, screen) {
  await row.waitFor();
  const late = Date.now() - Date.parse(await row.locator('time').getAttribute('datetime'));
  console.log(`${screen}: in the table ${late} ms after the grant was confirmed`);
  assert.ok(late < 60_000, `${late} ms`); // usually a second; the limit allows for a busy machine
}

async function checkLiveTable(page, screen, checkPage) {
  const [first, second, third] = students[screen];
  await page.locator('#live[data-state=live]').waitFor();
  await ask('pass', first);
  await assertQuick(page.locator('#grants tr.open', { hasText: first }), screen);

  // While the table is paused no row is added. A button counts the new rows, and shows them.
  await page.getByRole('button', { name: 'Pause' }).click();
  await ask('pass', second);
  const showNew = page.getByRole('button', { name: /Show new rows: \d/ });
  await showNew.waitFor();
  assert.equal(await rowOf(page, second).count(), 0);
  await checkPage('grants-paused');
  // the first one's row may have been written once more meanwhile, and waits as well
  while ((await rowOf(page, second).count()) === 0) await showNew.click();
  assert.equal(await page.evaluate(() => document.activeElement.id), 'pause');
  await page.getByRole('button', { name: 'Pause' }).click();

  // the gateway is killed, and what happens meanwhile is there once it is back
  if (screen === 'phone') return; // one screen is enough for non-visual checks
  await ask('kill');
  await page.locator('#live[data-state=broken]').waitFor();
  await checkPage('grants-broken');
  await ask('pass-and-start', third);
  await page.locator('#live[data-state=live]').waitFor();
  await rowOf(page, third).waitFor();
  const ids = await page.locator('#grants tr').evaluateAll((rows) => rows.map((row) => row.id));
  assert.equal(new Set(ids).size, ids.length);
  assert.equal(await rowOf(page, first).count(), 1);
}

await onEachScreen(site, async (page, screen) => {
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/admin-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };

  await signIn(page, site, '/admin/grants', { email: 'dora@example.org', code: '444444444' });
  await checkLiveTable(page, screen, checkPage);
  await page.reload();
  await page.locator('#times summary').click();
  await checkPage('grants');
  await page.getByText('Search', { exact: true }).click();
  await page.getByLabel('Email, name, or Stepik ID').fill(students[screen][0]);
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  await rowOf(page, students[screen][0]).waitFor();
  assert.equal(await page.locator('#grants tr').count(), 1);

  await page.goto(`${site}/admin/analytics?course=${course}`);
  await page.getByText('Unlocked but never watched').waitFor();
  await page.locator('#lessons summary').click();
  await page.locator('#unlocks-table summary').click();
  await checkPage('numbers');
  await page.getByRole('link', { name: / enrolled$/ }).click();
  await page.getByRole('heading', { name: 'Enrolled' }).waitFor();
  await checkPage('people');
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Export all as CSV' }).click()]);
  assert.equal(file.suggestedFilename(), `course-${course}-enrolled.csv`);

  await page.goto(`${site}/admin/audit-log?action=sync`);
  await page.locator('summary', { hasText: 'Details' }).first().click();
  await checkPage('audit-log');
}, [/422/, // 422: staff cannot sign in with an access code alone
  /net::ERR_(CONNECTION_REFUSED|INCOMPLETE_CHUNKED_ENCODING|CONNECTION_RESET|EMPTY_RESPONSE)/]); // while the gateway is down

process.stdin.destroy(); // else it would keep this script alive
