// The browser's part of shows/test_listings.py: an author creates a season pass, and its holder reserves a seat at a
// venue with one tap.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const { step, person, show } = JSON.parse(scenarioJson);

await inBrowser('season_passes', async ({ signedIn, checkPage }) => {
  const page = await signedIn('phone', person);
  if (step === 'make') {
    await page.goto(`${site}/admin/events`);
    await page.getByRole('link', { name: 'Абонементы' }).click();
    await page.getByLabel('Название').fill('Все вечера месяца');
    await page.getByLabel('Цена').fill('1 500 ₽');
    await page.getByRole('button', { name: 'Начать продажи' }).click();
    await page.getByText('Изменить').click();
    await checkPage(page, 'list');
    return;
  }
  await page.goto(site + show);
  assert.equal(await page.locator('main .main:visible').count(), 1);
  await checkPage(page, 'show');
  await page.getByRole('button', { name: 'Занять место' }).click();
  await page.waitForURL(/\/purchases\//);
  await page.locator('.ticket-qr').waitFor();
});
