// The browser's part of live/test_sales.py: the author shows products, a viewer on the site and one in the Mini App pay.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const params = JSON.parse(scenarioJson);
const button = (page, name) => page.getByRole('button', { name, exact: true });
const card = (page, text) => page.locator('[data-offer]').filter({ hasText: text, visible: true });
const markVideo = (page) => page.evaluate(() => { window.picture = document.querySelector('video'); });
const assertVideoKept = async (page) => assert.ok(await page.evaluate(() => window.picture.isConnected), 'the player was replaced');

// The video, the offer and the chat's field fit a phone's screen, uncovered, and the tip form is below it.
async function assertFillsPhone(page, name) {
  const original = page.viewportSize();
  for (const [width, height] of [[390, 844], [320, 700], [844, 390], [667, 375]]) {
    await page.setViewportSize({ width, height });
    await page.evaluate(() => window.scrollTo(0, 0));
    await page.screenshot({ path: `${images}/live-phone-${name}-${width}.png`, scale: 'css' });
    const misplaced = await page.evaluate(() => ['.live-player', '[data-offer]', '.chat-composer', '.chat'].filter((selector) => {
      const { top, bottom, left, right } = document.querySelector(selector).getBoundingClientRect();
      return top < 0 || right > window.innerWidth || !document.elementFromPoint((left + right) / 2, bottom - 2)?.closest(selector);
    }));
    assert.deepEqual(misplaced, [], `${name} at ${width} px`);
    if (name === 'app') assert.ok((await page.locator('[data-tip]').boundingBox()).y >= height); // the other viewer is banned, and cannot tip
  }
  await page.setViewportSize(original);
}

async function payInvoice(app) {
  const { slug } = await (await app.waitForFunction(() => window.told.web_app_open_invoice)).jsonValue();
  await app.evaluate(() => delete window.told.web_app_open_invoice);
  const paid = await fetch(`${params.sandbox}/control/telegram/pay`,
    { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ user: params.telegram, invoice: slug }) });
  assert.ok(paid.ok);
  await app.evaluate((closed) => window.Telegram.WebView.receiveEvent('invoice_closed', closed), { slug, status: 'paid' });
}

await inBrowser('live-money', async ({ signedIn, inMiniApp, checkPage }) => {
  const [author, viewer, app] = await Promise.all([signedIn('desk', params.author), signedIn('desk', params.viewer), inMiniApp(params.bot, params.telegram)]);
  await author.goto(`${site}/admin/events/${params.show}/live`);
  await viewer.goto(`${site}/live/${params.show}`);
  await app.waitForFunction(() => window.miniApp && document.querySelector('h1'));
  await app.evaluate((path) => window.miniApp.show(path), `/live/${params.show}`);
  await Promise.all([author, viewer, app].map(markVideo));

  await author.getByLabel('Скидка, %').fill('20');
  await button(author, 'Показать предложение').click();
  await card(viewer, /Весь курс\s+4\s000\s₽.*5\s000\s₽[^]*До конца скидки (30|29):\d\d/).waitFor();
  const [tab] = await Promise.all([viewer.waitForEvent('popup'), viewer.getByRole('link', { name: 'Купить' }).click()]);
  await tab.waitForURL(`**/shop/*?from=${params.source}&code=LIVE-*`);
  await tab.getByRole('button', { name: /4\s000\s₽/ }).first().waitFor();
  await tab.close();
  await assertVideoKept(viewer);
  await assertFillsPhone(viewer, 'site');
  await card(app, 'Весь курс').waitFor();
  await assertFillsPhone(app, 'app');
  await app.locator('[data-offer] summary').click();
  await app.getByRole('link', { name: 'Купить' }).waitFor({ state: 'hidden' }); // until the next offer
  assert.ok((await app.getByRole('log').boundingBox()).height > 300);

  // Below a recording no batch says that the discount has ended.
  await viewer.evaluate(() => { document.querySelector('[data-offer]').clockOffset += 32 * 60_000; });
  await viewer.locator('[data-countdown]').waitFor({ state: 'hidden' });
  assert.match(await viewer.locator('[data-price]').innerText(), /5\s000/);
  assert.ok((await viewer.locator('[data-buy]').getAttribute('href')).endsWith(params.source));
  await viewer.evaluate(() => { document.querySelector('[data-offer]').clockOffset -= 32 * 60_000; });

  await button(author, 'Убрать предложение').click();
  await author.getByLabel('Товар', { exact: true }).selectOption({ label: 'Курс с наставником' });
  await author.getByLabel('Скидка, %').fill('10');
  await button(author, 'Показать предложение').click();
  await card(viewer, /891,45\s₽.*990,50\s₽[^]*Осталось мест: 2/).waitFor();
  await card(app, /810\s★/).getByRole('link', { name: 'Купить' }).click();
  await payInvoice(app);
  await card(app, 'Осталось мест: 1').waitFor();
  await assertVideoKept(app);

  await app.getByText('Поблагодарить автора').click();
  await app.getByLabel('Сумма').fill('50');
  await app.getByLabel('Несколько слов для чата').fill('Лучший эфир');
  await checkPage(app, 'card');
  await button(app, 'Перейти к оплате').click();
  await button(app, /Оплатить 50\s★/).waitFor();
  await checkPage(app, 'amount');
  await button(app, /Оплатить 50\s★/).click();
  await payInvoice(app);
  await viewer.getByRole('log').getByRole('listitem').filter({ hasText: /Олег С\. 50\s. Лучший эфир/u }).waitFor();
  await app.getByRole('heading', { name: 'Оплачено. Спасибо!' }).waitFor();
  await app.getByRole('link', { name: 'Вернуться: «Живой урок»' }).click();
  await app.locator('[data-offer*="Курс с наставником"][hidden]').waitFor({ state: 'attached' }); // the buyer has it now

  await author.locator('[data-bought]').filter({ hasText: /: 2\s*1\s500\s₽ \+ 810\s★/ }).waitFor();
  await checkPage(author, 'studio');
  await button(author, 'Убрать предложение').click();
  await viewer.locator('[data-offer]').waitFor({ state: 'hidden' });
  await assertVideoKept(author);
});
