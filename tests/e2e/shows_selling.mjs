// The browser's part of shows/test_selling.py: an author announces a show without JavaScript, and an anonymous visitor
// in another zone buys tickets.
import assert from 'node:assert/strict';
import { forgetCookies } from './browser.mjs';
import { inBrowser, reloadUntil } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const { author, buyer, year, bot, telegram } = JSON.parse(scenarioJson);

async function announce(page, poster) {
  await page.goto(`${site}/admin/events`);
  await page.getByRole('link', { name: 'Новое событие' }).click();
  await page.getByLabel('Название', { exact: true }).fill('Вечер живого кода');
  await page.getByLabel('Начало').fill(`${year}-06-05T19:00`);
  await page.getByLabel('Часовой пояс').selectOption('Europe/Moscow');
  await page.getByLabel('Кто ведёт').fill('Вера Смирнова');
  await page.getByLabel('Всего мест').fill('40');
  await page.getByLabel('Адрес', { exact: true }).fill('Москва, Тверская, 7');
  await page.getByLabel('Цена').first().fill('1 500 ₽');
  await page.getByText('Ещё виды билетов').click();
  await page.getByLabel('Название билета').nth(1).fill('Студенческий');
  await page.getByLabel('Цена').nth(1).fill('триста');
  await page.getByLabel('Не больше').nth(1).fill('3');
  await page.getByLabel('Описание').fill('Напишем **бота** с нуля.\n\n- Возьмите ноутбук\n- <b>Чай</b> будет');
  await page.getByRole('button', { name: 'Объявить' }).click();
  assert.equal(await page.locator('[aria-invalid]').inputValue(), 'триста');
  await page.locator('[aria-invalid]').fill('300');
  await page.getByLabel('Афиша').setInputFiles({ name: 'poster.png', mimeType: 'image/png', buffer: poster });
  await page.getByRole('button', { name: 'Объявить' }).click();
  return new URL(await page.getByLabel('Ссылка на событие').first().inputValue()).pathname;
}

await inBrowser('shows', async ({ signedIn, inMiniApp, checkPage }) => {
  const staff = await signedIn('desk', author);
  const plain = await (await staff.context().browser().newContext({ javaScriptEnabled: false, storageState: await staff.context().storageState() })).newPage();
  const path = await announce(plain, await staff.screenshot());
  for (const [name, address] of [['list', '/admin/events'], ['form', `/admin${path}/edit`]]) {
    await staff.goto(site + address);
    await checkPage(staff, name);
  }

  const page = await signedIn('phone', buyer, { timezoneId: 'Asia/Novosibirsk' });
  const session = await page.context().cookies();
  await forgetCookies(page);
  await page.goto(`${site}${path}?from=poster`);
  await reloadUntil(page, page.getByText('Осталось 3 места'));
  assert.equal(await page.locator('time').innerText(), `5 июня ${year} в 19:00 (Москва, UTC+3)`);
  await page.getByText('Ведёт Вера Смирнова').waitFor();
  const linkParameter = async (name, key) => new URL(await page.getByRole('link', { name }).getAttribute('href')).searchParams.get(key);
  assert.equal(await linkParameter('На карте', 'query'), 'Москва, Тверская, 7');
  assert.equal(await linkParameter('Поделиться', 'url'), site + path);
  assert.equal(await page.locator('.prose strong').innerText(), 'бота');
  assert.equal(await page.locator('.prose b').count(), 0);
  assert.equal((await page.request.get(await page.locator('[property="og:image"]').getAttribute('content'))).headers()['content-type'], 'image/jpeg');
  const poster = await page.locator('.event-poster').getAttribute('src');
  assert.ok((await (await page.request.get(`${site}/shop`)).text()).includes(`src="${poster}"`), 'the shop lacks the poster');
  await page.getByRole('link', { name: 'Студенческий' }).click();
  await page.getByRole('link', { name: /^Купить за 300/ }).waitFor();
  assert.equal(await page.locator('main .main:visible').count(), 1);
  await checkPage(page, 'page');
  await page.getByRole('link', { name: '2', exact: true }).click();
  await page.getByRole('link', { name: /^Купить за 600/ }).click();
  await page.getByText(/«Вечер живого кода: Студенческий» за 600/).waitFor();
  await page.context().addCookies(session); // as any sign-in method ends
  await page.goto(site + new URL(page.url()).searchParams.get('next'), { waitUntil: 'commit' });
  await page.waitForURL((url) => url.origin !== site, { timeout: 120_000 }); // the provider's page, without another tap

  const app = await inMiniApp(bot, telegram);
  await app.locator('nav.bar').getByText('Каталог').click();
  await app.locator(`a[href$="${path}"]`).click();
  await app.getByRole('link', { name: 'Открыть сайт' }).first().waitFor(); // Telegram allows no roubles
  await checkPage(app, 'app');
});
