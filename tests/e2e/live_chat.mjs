// The browser's part of live/test_chat.py: the author in the studio, a viewer in the Mini App, and a viewer without scripts.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const row = (page, text) => page.getByRole('log').getByRole('listitem').filter({ hasText: text });

async function write(page, text) {
  await page.getByLabel('Сообщение в чат').fill(text);
  await page.getByLabel('Сообщение в чат').press('Enter');
}

await inBrowser('live-chat', async ({ signedIn, inMiniApp, checkPage }) => {
  const host = await signedIn('desk', params.host);
  await host.goto(`${site}/admin/events/${params.show}/live`);
  const app = await inMiniApp(params.bot, params.telegram);
  await app.waitForFunction(() => window.miniApp && document.querySelector('h1'));
  await app.evaluate((path) => window.miniApp.show(path), `/live/${params.show}`);
  await app.getByRole('button', { name: 'Огонь' }).click({ clickCount: 3 });
  await write(app, '<img src=x> Будет запись?');
  await row(app, '<img src=x> Будет запись?').waitFor();
  await row(host, 'Олег С. <img src=x>').waitFor();
  await write(host, 'Да, запись будет');
  assert.match(await row(app, 'Да, запись будет').innerText(), /^Команда курса Вера Иванова/);
  assert.doesNotMatch(await row(app, 'Будет запись?').innerText(), /Команда/);
  await host.getByRole('button', { name: 'Огонь 3' }).waitFor();
  await app.locator('.chat').getByText(/^Зрители: [1-9]/).waitFor();
  await write(host, 'Слайды: https://example.org/slides');
  await row(app, 'Слайды').getByRole('link').waitFor();
  await row(host, 'Слайды').getByLabel('Действия с сообщением').click();
  await row(host, 'Слайды').getByRole('button', { name: 'Закрепить' }).click();
  await app.locator('.chat-pinned').getByRole('link').click();
  assert.equal(await app.evaluate(() => window.told.web_app_open_link.url), 'https://example.org/slides');
  await checkPage(app, 'app');

  // Without scripts the response comes in another tab, and the page with the video stays.
  const plain = await signedIn('phone', params.plain, { javaScriptEnabled: false });
  await plain.goto(`${site}/live/${params.show}`);
  await row(plain, 'Да, запись будет').waitFor();
  const [tab] = await Promise.all([plain.context().waitForEvent('page'), write(plain, 'Пишу без скриптов')]);
  await row(tab, 'Пишу без скриптов').waitFor();
  assert.equal(plain.url(), `${site}/live/${params.show}`);

  await row(app, 'Пишу без скриптов').waitFor();
  await row(host, 'Пишу без скриптов').getByLabel('Действия с сообщением').click();
  await host.getByText('Правила чата и блокировки').click();
  await row(host, 'Пишу без скриптов').getByRole('button', { name: 'Заблокировать' }).click();
  await row(app, 'Пишу без скриптов').waitFor({ state: 'detached' });
  await write(tab, 'Почему?');
  await tab.getByRole('alert').getByText('закрыли вам чат').waitFor();
  assert.equal(await tab.getByLabel('Сообщение в чат').inputValue(), 'Почему?');
  await host.getByLabel('Только вопросы').check();
  await host.locator('.chat').getByRole('button', { name: 'Сохранить' }).click();
  await app.getByRole('status').getByText('только вопросы').waitFor();
  await row(host, 'Будет запись?').getByLabel('Действия с сообщением').click();
  await checkPage(host, 'studio');
  await host.getByRole('button', { name: 'Разблокировать' }).click();
  await host.getByRole('button', { name: 'Разблокировать' }).waitFor({ state: 'detached' });
  await host.getByRole('button', { name: 'Открепить' }).click();
  await app.locator('.chat-pinned').waitFor({ state: 'hidden' });
  await write(app, 'Понятно');
  await app.getByRole('alert').getByText('только вопросы').waitFor();
  assert.equal(await app.getByLabel('Сообщение в чат').inputValue(), 'Понятно');

  await host.goto(`${site}/live/${params.show}/chat`);
  await checkPage(host, 'alone');
});
