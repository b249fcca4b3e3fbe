// The browser's part of live/test_studio.py: the author finds a rehearsal running, goes live, cuts, ends and opens again.
import assert from 'node:assert/strict';
import { showsBriefly } from './browser.mjs';
import { inBrowser } from './visit_helpers.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);

// Each box is whole on a laptop's screen and uncovered, and the page has nothing to scroll.
async function assertFitsLaptop(page, name, buttons) {
  const original = page.viewportSize();
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.evaluate(() => window.scrollTo(0, 0));
  await page.screenshot({ path: `${images}/live-studio-${name}-laptop.png`, scale: 'css' });
  const boxes = ['.live-player', '#studio-statistics', '.chat-log', '.chat-composer', '#sales .card'].map((selector) => page.locator(selector));
  for (const box of [...boxes, ...buttons.map((text) => page.locator('main').getByText(text, { exact: true }))]) {
    assert.ok(await box.evaluate((element) => {
      const { top, bottom, left, right } = element.getBoundingClientRect();
      return top >= 0 && right <= window.innerWidth && element.contains(document.elementFromPoint((left + right) / 2, bottom - 2));
    }), `${name}: ${box} is not on the screen`);
  }
  assert.equal(await page.evaluate(() => document.scrollingElement.scrollHeight), 800, `${name} scrolls`);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.screenshot({ path: `${images}/live-studio-${name}-phone.png`, fullPage: true, scale: 'css' });
  await page.setViewportSize(original);
}

await inBrowser('live-studio', async ({ signedIn, checkPage }) => {
  const page = await signedIn('desk', params.link, { permissions: ['clipboard-read', 'clipboard-write'] });
  const press = (name) => page.getByRole('button', { name, exact: true }).click();
  const heading = (name) => page.getByRole('heading', { name }).waitFor();
  const copied = async (button) => {
    await showsBriefly(button, 'Скопировано', () => button.click());
    return page.evaluate(() => navigator.clipboard.readText());
  };
  await page.goto(site + params.page);
  await heading('Репетиция');
  await page.getByText('320 × 180, ключевой кадр каждую секунду ✓').waitFor();
  await page.waitForFunction(() => {
    const video = document.querySelector('.live-player video');
    return video.videoWidth === 320 && !video.hidden && video.webkitAudioDecodedByteCount > 0;
  });
  await assertFitsLaptop(page, 'preview', ['Выйти в эфир', 'Завершить эфир', 'Показать предложение']);
  const [contact] = await Promise.all([page.waitForEvent('popup'), page.getByRole('link', { name: 'Анна П.' }).click()]);
  await contact.waitForURL(`${site}/admin/students/${params.viewer}`);
  await contact.close();
  await page.getByText('Сервер, ключ и настройки для OBS').click();
  assert.equal(await copied(page.getByRole('button', { name: 'Скопировать ключ' })), params.address.split('/').pop());
  assert.ok(await page.getByLabel('Ключ потока').isHidden());
  await checkPage(page, 'rehearsal');

  await press('Выйти в эфир');
  await heading('Вы в эфире');
  await assertFitsLaptop(page, 'live', ['Завершить эфир', 'Показать предложение']);
  // The key is replaced by a separate request, so this page has to notice by itself.
  const csrf = await page.locator('main [name=csrf]').first().inputValue();
  await page.evaluate(([path, body]) => fetch(`${path}/new-key`, { method: 'POST', body: new URLSearchParams(body) }), [params.page, { csrf }]);
  await heading('Картинки нет, зрители ждут');
  await page.getByText('Завершить эфир').click();
  await press('Завершить для всех');
  await heading('Эфир закончился');
  await press('Открыть эфир снова');
  await heading('Картинки нет, зрители ждут');
  assert.ok(!params.address.endsWith(await page.getByLabel('Ключ потока').inputValue()));
});
