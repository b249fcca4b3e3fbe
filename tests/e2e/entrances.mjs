// entrances.mjs SANDBOX PICTURES STUDENTS TICKET_LINK: the browser's part of tests/e2e/test_entrances.py.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { launch, screens } from './browser.mjs';

const [sandbox, images, students, ticketLink] = process.argv.slice(2);
const telegramOffset = 6_000_000_000;
const maxTaps = 7;

async function enter(context, entrance, student) {
  let taps = 0;
  let page = await context.newPage();
  const app = () => page.frameLocator('#app-frame');
  const saveScreenshot = () => page.screenshot({ path: `${images}/entrance-${entrance}-${taps}.png`, scale: 'css' });
  const tap = async (control) => {
    await control.waitFor().finally(saveScreenshot);
    taps += 1;
    await control.click();
  };

  const consent = () => tap(page.locator(`button[value="${student}"]`));

  if (entrance === 'ticket') {
    await page.goto(ticketLink);
    await tap(page.locator('main a.button'));
    await tap(page.getByRole('link', { name: 'Войти через Stepik' }));
    await consent();
    await tap(page.getByRole('button', { name: 'Принять билет' }));
    await page.locator('.ticket-qr').waitFor().finally(saveScreenshot);
    return taps;
  }

  await page.goto(`${sandbox}/phone#${student + telegramOffset}`);
  await page.locator('#begin').click(); // sends /start
  if (entrance !== 'bot') await page.getByRole('button', { name: /^Открыть: / }).click();
  const signIn = {
    bot: page.getByRole('button', { name: 'Войти через Stepik' }),
    'mini-app': app().locator('main').getByRole('link', { name: 'Подключить Stepik' }),
    'mini-app-shop': app().getByRole('link', { name: 'Войти через Stepik' }),
  }[entrance];
  [page] = await Promise.all([context.waitForEvent('page'), tap(signIn)]);
  await consent();
  const returnLink = page.getByRole('link', { name: 'Вернуться в Telegram' });
  await returnLink.waitFor();
  await assertAccessible(page, 'return to Telegram');
  await tap(returnLink);
  await context.clearCookies({ name: /^(?!student$)/ }); // Telegram has none of the site's cookies
  await tap(page.locator('#begin'));
  await tap(page.getByRole('button', { name: /▶️ Смотреть/ }).last());
  await app().frameLocator('iframe.player').locator('body[data-state=plays]').waitFor().finally(saveScreenshot);
  return taps;
}

const browser = await launch();
try {
  for (const [entrance, student] of Object.entries(JSON.parse(students))) {
    const context = await browser.newContext({ ...screens.phone, locale: 'ru-RU' });
    context.setDefaultTimeout(60_000);
    const taps = await enter(context, entrance, student);
    console.log(`${entrance}: ${taps} taps`);
    assert.ok(taps <= maxTaps);
    await context.close();
  }
} finally {
  await browser.close();
}
