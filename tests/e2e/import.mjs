// import.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_import.py.
import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen, showsBriefly } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { email, code, rows, brake } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

const controlBrake = async (action) => assert.ok((await fetch(`${brake}/${action}`, { method: 'POST' })).ok, action);

await onEachScreen(site, async (page, screen) => {
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/import-${screen}-${name}.png`, scale: 'css' });
  };
  const upload = async (lines, heading = 'Email;Имя;Код доступа;Note') => {
    const buffer = Buffer.from(`\ufeff${heading}\r\n${lines.join('\r\n')}\r\n`);
    await page.getByLabel('CSV file').setInputFiles({ name: `group ${screen}.csv`, mimeType: 'text/csv', buffer });
    await page.getByRole('button', { name: 'Preview import' }).click();
  };

  await signIn(page, site, '/admin/students', { email, code });
  await page.getByRole('link', { name: 'Import students' }).click();
  await checkPage('upload');
  await upload(['Anna'], 'Имя');
  await page.getByText('No column contains email addresses.').waitFor();

  const students = Array.from({ length: rows - 1 }, (_, n) => `${screen}-${n}@example.org;Student ${n};;`);
  await upload([...students, 'no address;X;123-456-789;', `${email};Anna;;`, `other-${screen}@example.org;X;12;`]);
  await page.getByText('No students have been imported yet').waitFor();
  await page.getByText('The email address must contain an @').waitFor();
  await page.getByText('A Boomstream code must have 9 digits, such as 123-456-789.').waitFor();
  await page.getByText('Ignored columns:').waitFor();
  await checkPage('looked-at');
  await controlBrake('hold');
  await page.getByRole('button', { name: `Create ${rows.toLocaleString('en')} students` }).click();
  await page.getByRole('progressbar').waitFor();
  // The page reloads every second, and must stay still to be checked.
  const address = page.url();
  await new Promise((isStill) => page.route(address, async (route) => {
    page.once('load', isStill);
    const response = await route.fetch();
    const { refresh, ...headers } = response.headers();
    assert.equal(refresh, '1');
    await route.fulfill({ response: response, headers });
  }));
  await page.getByRole('progressbar').waitFor();
  await checkPage('running');
  await page.unroute(address);
  await page.goto(address);
  await controlBrake('release');
  await page.getByText('Done.').waitFor(); // by itself
  await checkPage('done');
  assert.ok((await page.getByLabel('Message to send').inputValue()).endsWith(`\n${site}/login`));
  const copy = page.getByRole('button', { name: 'Copy text' });
  await showsBriefly(copy, 'Copied', () => copy.click());

  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download results' }).click();
  const file = await readFile(await (await download).path(), 'utf8');
  const lines = file.trimEnd().split('\r\n').map((l) => l.split(','));
  assert.equal(lines.length, 1 + rows + 2);
  const created = lines[1];
  assert.equal(created[1], `${screen}-0@example.org`);
  assert.match(created.at(-1), /^[1-9]\d\d-\d{3}-\d{3}$/);

  await page.goto(`${site}/profile`);
  await page.getByRole('main').getByRole('button', { name: 'Sign out' }).click();
  await signIn(page, site, '/dashboard', { email: created[1], code: created.at(-1) });
}, [/422/]);
console.log('an import with bad rows, on both screens');
