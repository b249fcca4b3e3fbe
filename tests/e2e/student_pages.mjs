// student_pages.mjs SITE SCREENSHOTS WALK: the browser's part of tests/e2e/test_student_pages.py.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { launch } from './browser.mjs';
import { layoutFaults } from './layout.mjs';
import { initData } from './telegram_init_data.mjs';

const [site, screenshots, walk] = process.argv.slice(2);
const { name, cookies, timeZone, urls, appUrls, telegram, widths, tabs, isThorough } = JSON.parse(walk);
const faults = [];

async function assertFaultsAreDetected(page) {
  await page.setContent(`<!doctype html><p>Fine</p><p style="height: 0; margin: 0">Above</p><p style="margin: 0">Below</p>
    <p style="width: 9px; overflow: hidden">Clipped</p><p style="margin-left: 99%">Outside</p>
    <p style="width: 9px; overflow-wrap: anywhere">Narrow</p>`);
  assert.deepEqual(await layoutFaults(page),
    ['"Clipped" is cut off', '"Outside" leaves the screen', '"Narrow" is split between lines', '"Above" overlaps "Below"']);
}

async function checkPage(page, url) {
  const shownTabs = await page.locator('nav.bar a').evaluateAll((links) => links.map((link) => link.pathname));
  if (shownTabs.join() !== tabs.join()) faults.push(`${url}: the tabs are ${shownTabs}`);
  if (isThorough) await assertAccessible(page, url, { exclude: ['iframe'] }).catch((error) => faults.push(error.message));
  for (const state of ['as it opens', 'expanded']) {
    for (const width of widths) {
      await page.setViewportSize({ width, height: 844 });
      faults.push(...(await layoutFaults(page)).map((fault) => `${url}, ${width} px, ${state}: ${fault}`));
      if (isThorough && state !== 'expanded') {
        const file = url.replace(/\W+/g, '-').slice(0, 70);
        await page.screenshot({ path: `${screenshots}/${name}/${width}${file}.png`, fullPage: true });
      }
    }
    const collapsed = page.locator('main details:not([open])');
    if (await collapsed.evaluateAll((all) => all.map((details) => details.toggleAttribute('open')).length) === 0) break;
  }
}

async function walkMiniApp(page) {
  const parameters = { tgWebAppData: initData(telegram.bot, telegram.user), tgWebAppVersion: '8.0', tgWebAppPlatform: 'ios' };
  await page.goto(`${site}/app#${new URLSearchParams(parameters)}`);
  await page.locator('main a[href*="/lessons/"]').first().waitFor({ state: 'attached' });
  for (const url of appUrls) {
    assert.ok(await page.evaluate((path) => window.miniApp.show(path), url), `the Mini App does not show ${url}`);
    await page.waitForFunction(() => [...document.querySelectorAll('link[rel=stylesheet]')].every((link) => link.sheet));
    await checkPage(page, `/app${url}`);
  }
}

const browser = await launch();
try {
  const viewport = { width: widths[0], height: 844 };
  const context = await browser.newContext({ viewport, locale: 'ru-RU', timezoneId: timeZone, reducedMotion: 'reduce' });
  const scope = { domain: new URL(site).hostname, path: '/', secure: true };
  await context.addCookies(Object.entries(cookies).map(([key, value]) => ({ name: key, value, ...scope })));
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => faults.push(`${page.url()}: ${error.message}`));
  await assertFaultsAreDetected(page);
  for (const url of urls) {
    assert.equal((await page.goto(`${site}${url}`)).status(), 200, url);
    await checkPage(page, url);
  }
  if (appUrls.length > 0) await walkMiniApp(page);
} finally {
  await browser.close();
}
assert.equal(faults.length, 0, `\n${faults.join('\n')}`);
console.log(`${name}: ${urls.length} pages of the site and ${appUrls.length} of the Mini App fit ${widths.join(', ')} px`);
