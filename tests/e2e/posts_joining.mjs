// The browser's part of posts/test_members.py: each buyer taps the one main button of the confirmation page. Prints the
// links at which they arrive in Telegram.
import { inBrowser } from './visit_helpers.mjs';

const [site, , scenarioJson] = process.argv.slice(2);
const isTelegram = (url) => url.origin !== site;

await inBrowser('joining', async ({ signedIn, checkPage }) => {
  for (const [screen, { link, order }] of Object.entries(JSON.parse(scenarioJson))) {
    const page = await signedIn(screen, link);
    await page.route(isTelegram, (route) => route.fulfill({ contentType: 'text/html', body: 'Telegram' }));
    await page.goto(`${site}/purchases/${order}`);
    await checkPage(page, 'confirmation');
    await page.locator('main .main').click();
    await page.waitForURL(isTelegram);
    console.log(page.url());
  }
});
