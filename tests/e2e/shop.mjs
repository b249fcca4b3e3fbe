// shop.mjs SITE SANDBOX PICTURES SHOP STUDENTS: the browser's part of tests/e2e/test_shop.py.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible } from './axe.mjs';
import { forgetCookies, onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, sandbox, images, shop, scenarioJson] = process.argv.slice(2);
const students = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

// As a worker of the shop's does it.
async function work(path, body) {
  const headers = { Authorization: `Bearer ${students.token}`, 'Content-Type': 'application/json' };
  const response = await fetch(`${site}/v1/tasks/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  assert.equal(response.status, 200, path);
  return response.json();
}

const providers = {
  yookassa: { buy: /^Pay 1,500.* by card/, at: 'yookassa', taps: 5 }, // for a reader of English, roubles are in "Other payment methods"
  stripe: { buy: 'Buy for $19', at: 'stripe', taps: 4 },
  crypto_pay: { buy: 'Pay 18 USDT in crypto', at: 'crypto-pay', taps: 6 }, // and Crypto Bot leads back by a button
};
const lessonWanted = `${shop}?lesson=${students.strangers.lesson}`;
const plays = (page) => page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();

// A provider's page needs JavaScript, so this pays in its stead. Returns the address to which the provider leads back.
async function payWithoutScript(address) {
  const response = await fetch(`${sandbox}/control/payments/${address.split('/').pop()}/pay`,
    { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' });
  assert.equal(response.status, 200);
  return (await response.json()).return_url;
}

// From the buy button through Stepik sign-in to the playing video of the lesson that the anonymous visitor came from.
// `screen` is "plain" without JavaScript.
async function buyAsGuest(page, screen, provider, atProvider = async () => {}) {
  const { buy, at, taps: maximum } = providers[provider];
  let taps = 0;
  const tap = async (control) => { taps += 1; await control.click(); };
  await page.goto(`${site}${lessonWanted}`);
  if (provider !== 'stripe') await tap(page.getByText('Other payment methods'));
  await tap(page.getByRole('link', { name: buy }));
  await tap(page.getByRole('link', { name: 'Sign in with Stepik' }));
  await tap(page.locator(`button[name=allow][value="${students.strangers[screen][provider]}"]`));
  if (screen === 'plain') await tap(page.getByRole('button', { name: /^Buy for/ })); // the selected payment method is listed first now
  await page.waitForURL(`${sandbox}/${at}/pay/*`);
  await atProvider();
  const watched = page.waitForRequest(`${site}/lessons/${students.strangers.lesson}/watch`);
  if (screen === 'plain') {
    await page.goto(await payWithoutScript(page.url()));
    taps += provider === 'crypto_pay' ? 2 : 1;
    await tap(page.getByRole('link', { name: /^Watch/ }));
    const watch = page.getByRole('button', { name: /^Watch/ });
    for (const startedAt = Date.now(); await watch.count() === 0 && Date.now() - startedAt < 60_000;) { // a script is faster than the video unlocks
      await page.reload({ waitUntil: 'networkidle' });
    }
    await tap(watch);
  } else {
    await tap(page.getByRole('button', { name: /^Pay \D?\d/ }));
    if (provider === 'crypto_pay') await tap(page.getByRole('link', { name: 'Back to the shop' }));
  }
  await plays(page);
  if (screen !== 'plain') assert.match(page.url(), /\/purchases\//);
  await watched;
  assert.ok(taps <= maximum + (screen === 'plain' ? 3 : 0), `${screen}, ${provider}: ${taps} taps`);
  console.log(`${screen}, Stepik and ${provider}: ${taps} taps from "I want this" to the video`);
}

async function checkGuestCheckout(page, screen, checkPage) {
  await page.goto(site);
  await page.getByRole('link', { name: 'Watch a free lesson' }).waitFor();
  await checkPage('front');
  await page.getByRole('link', { name: 'Python from the beginning' }).click();
  await page.waitForURL(`${site}${shop}`);
  const preview = await fetch(await page.locator('[property="og:image"]').getAttribute('content'));
  assert.equal(preview.headers.get('Content-Type'), 'image/jpeg');
  await page.getByRole('link', { name: 'Watch a free lesson' }).click();
  await plays(page);
  assert.equal(page.url(), `${site}${shop}`); // in the place of its poster
  await page.getByRole('link', { name: 'Full refund within 14 days' }).click();
  await page.getByText('50% refund within 30 days').waitFor();
  await checkPage('terms');

  await buyAsGuest(page, screen, 'yookassa', async () => {
    const atProvider = page.url();
    await page.goto(`${site}${shop}?payment_method=yookassa%20RUB%20150000`, { waitUntil: 'networkidle' }); // as a link on a foreign page would
    assert.ok(await page.getByRole('button', { name: /^Buy for/ }).isVisible(), 'an address alone has ordered');
    await page.goto(atProvider);
  });
  await checkPage('paid-playing');
  if (screen === 'phone') {
    await page.getByText('Request a refund').click();
    await page.getByLabel('Why are you requesting a refund?').fill('Too easy');
    await checkPage('money-back');
    await page.getByRole('button', { name: 'Send refund request' }).click();
    await page.getByText('You have requested a refund.').waitFor();
  }
  for (const provider of ['stripe', 'crypto_pay']) {
    await forgetCookies(page);
    await buyAsGuest(page, screen, provider);
  }
  await forgetCookies(page);
}

async function checkGuestCheckoutWithoutScript(browser) {
  const plain = await browser.newContext({ javaScriptEnabled: false, locale: 'en-GB', viewport: { width: 320, height: 640 } });
  const page = await plain.newPage();
  page.setDefaultTimeout(120_000);
  for (const provider of Object.keys(providers)) {
    await buyAsGuest(page, 'plain', provider);
    await forgetCookies(page);
  }
  await plain.close();
}

await onEachScreen(site, async (page, screen) => {
  const student = students[screen];
  const checkPage = async (name) => {
    await assertAccessible(page, `${name}, ${screen}`);
    await page.screenshot({ path: `${images}/shop-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  const atYooKassa = () => page.waitForURL(`${sandbox}/yookassa/pay/*`);

  await checkGuestCheckout(page, screen, checkPage);
  if (screen === 'phone') await checkGuestCheckoutWithoutScript(page.context().browser());

  // an anonymous visitor looks around, and signs in
  await page.goto(`${site}/shop`);
  await checkPage('shelf');
  await page.getByRole('link', { name: 'Python from the beginning' }).click();
  await page.getByRole('link', { name: /^Buy for/ }).waitFor();
  await page.getByText('Videos unlock one by one as lessons are passed on Stepik.').waitFor();
  await page.getByText('rated 4.8 out of 5 (40 reviews)').first().waitFor();
  await checkPage('product');
  if (screen === 'phone') { // the price stays at the bottom once the button has scrolled away
    await page.getByRole('heading', { name: 'What is included' }).evaluate((heading) => heading.scrollIntoView());
    await page.locator('.buy-bar').waitFor();
    const { y, height } = await page.locator('.buy-bar').boundingBox();
    assert.equal(Math.round(y + height), page.viewportSize().height);
  }
  await signIn(page, site, shop, student);

  // from a locked lesson to where one pays
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await checkPage('locked-lesson');
  assert.match(await page.getByRole('contentinfo').getByRole('link', { name: 'Terms of sale' }).getAttribute('href'), /\/terms#offer$/);
  const steps = [page.getByRole('main').getByRole('link', { name: /^Buy/ }), page.getByText('Other payment methods'),
    page.getByRole('button', { name: /^Pay 1,500.* by card/ })];
  for (const next of steps) await next.first().click();
  await atYooKassa();

  // refused, then paid
  await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
  await checkPage('yookassa');
  await page.getByRole('button', { name: 'Don’t pay' }).click();
  await page.getByRole('heading', { name: 'Payment failed' }).waitFor();
  await checkPage('refused');
  await page.getByRole('button', { name: 'Pay $19' }).click(); // all payment methods are offered again, expanded
  await page.waitForURL(`${sandbox}/stripe/pay/*`);
  if (screen === 'desk') await page.getByRole('button', { name: 'Pay $19' }).click();
  else {
    await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
    await checkPage('stripe');
    await page.getByRole('button', { name: 'Don’t pay' }).click();
    await page.getByRole('heading', { name: 'Payment not completed' }).waitFor();
    await checkPage('not-paid');
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
  }
  await page.getByRole('heading', { name: 'Payment successful' }).waitFor();
  await checkPage('paid');
  await page.getByRole('link', { name: 'Go to videos' }).click();
  await page.waitForURL(`${site}/dashboard*`);
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await page.getByRole('button', { name: /^Watch/ }).waitFor();

  if (screen === 'phone') {
    await page.goto(`${site}${students.reviews}`);
    await page.getByRole('link', { name: /^One month for/ }).click();
    await page.getByRole('button', { name: /^One month for/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*700/ }).click();
    await page.getByRole('link', { name: 'Go to “Homework review”' }).click();
    await page.getByLabel('Link').fill('github.com/ann/loops');
    await checkPage('review');
    await page.getByRole('button', { name: 'Send' }).click();
    await page.getByRole('heading', { name: 'Sent', exact: true }).waitFor();
    const { tasks: [task] } = await work('lease', {});
    await work(`${task.task_id}/complete`, { token: task.token, result: 'The loop is right.' });
    await page.getByRole('heading', { name: 'Done', exact: true }).waitFor(); // by itself
    await page.getByText('The loop is right.').waitFor();
    await checkPage('review-done');
  }
  console.log(`${screen}: ${steps.length} taps from a locked lesson to YooKassa, refused, paid, open`);
}, [], [sandbox]);
