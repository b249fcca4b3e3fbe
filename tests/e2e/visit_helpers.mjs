// Opens browser pages in Russian, on the site or in the Mini App, for the scripts that `School.browse` runs.
import assert from 'node:assert/strict';
import { assertAccessibleOn } from './axe.mjs';
import { launch, screens } from './browser.mjs';
import { initData } from './telegram_init_data.mjs';

const [site, images] = process.argv.slice(2);

// Runs `visits({ signedIn, inMiniApp, checkPage })`, and fails on any error in a console. Screenshots begin with
// `part`. `launchOptions` are those of launch().
export async function inBrowser(part, visits, launchOptions) {
  const browser = await launch(launchOptions);
  const errors = [];
  async function blank(screen, options = {}) {
    const page = await (await browser.newContext({ ...screens[screen], locale: 'ru-RU', ...options })).newPage();
    page.context().setDefaultTimeout(120_000);
    const isEdgeResponse = (m) => m.location().url.includes('/media/'); // a player learns from 403 and 404 that there is no video
    page.on('console', (m) => m.type() === 'error' && !isEdgeResponse(m) && errors.push(`${page.url()}: ${m.text()}`));
    page.on('pageerror', (e) => errors.push(e.message));
    return Object.assign(page, { screen });
  }
  async function signedIn(screen, link, options) {
    const page = await blank(screen, options);
    await page.goto(site + link);
    await page.locator('main button').first().click();
    await page.waitForURL((url) => url.pathname !== '/login/link');
    return page;
  }
  // What the app tells Telegram is in the page's `told`, by the event's type.
  async function inMiniApp(bot, user) {
    const page = await blank('phone');
    await page.addInitScript(() => {
      window.told = {};
      window.TelegramWebviewProxy = { postEvent: (type, data) => { window.told[type] = JSON.parse(data || '{}'); } };
    });
    await page.goto(`${site}/app#${new URLSearchParams({ tgWebAppData: initData(bot, user), tgWebAppVersion: '8.0' })}`);
    return page;
  }
  async function checkPage(page, name) {
    await assertAccessibleOn(page.screen, page, name);
    await page.screenshot({ path: `${images}/${part}-${name}-${page.screen}.png`, fullPage: true, scale: 'css' });
    await page.setViewportSize({ width: 320, height: 700 });
    assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= 320), `${name} is wider than 320 px`);
    await page.setViewportSize(screens[page.screen].viewport);
  }
  try {
    await visits({ signedIn, inMiniApp, checkPage });
    assert.deepEqual(errors, []);
  } finally {
    await browser.close();
  }
}

// Loads the page again until it has `locator`.
export async function reloadUntil(page, locator) {
  for (const startedAt = Date.now(); await locator.count() === 0; await page.reload()) {
    assert.ok(Date.now() - startedAt < 120_000, `${page.url()} never showed ${locator}`);
    await page.waitForTimeout(200);
  }
}
