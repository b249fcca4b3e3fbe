// shop.mjs SITE SANDBOX PICTURES SHOP STUDENTS: the browser's part of tests/e2e/shop.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, sandbox, pictures, shop, who] = process.argv.slice(2);
const students = JSON.parse(who);
await mkdir(pictures, { recursive: true });

// As a worker of the shop's does it.
async function work(path, body) {
  const headers = { Authorization: `Bearer ${students.token}`, 'Content-Type': 'application/json' };
  const answer = await fetch(`${site}/v1/tasks/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  assert.equal(answer.status, 200, path);
  return answer.json();
}

// From "I want this" to the provider's page. Returns the number of taps.
async function buyAsStranger(page, stepik, hasScript) {
  const taps = [page.getByRole('link', { name: /^Buy for/ }), page.getByRole('main').getByRole('link', { name: /Stepik/ }).first(),
    page.locator(`button[name=allow][value="${stepik}"]`), ...(hasScript ? [] : [page.getByRole('button', { name: /^Buy for/ })])];
  for (const next of taps) await next.click();
  await page.waitForURL(`${sandbox}/yookassa/pay/*`);
  return taps.length;
}

async function strangersWay(page, screen, look) {
  const plays = () => page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  await page.goto(site);
  await page.getByRole('link', { name: 'Watch a free lesson' }).waitFor();
  await look('front');
  await page.getByRole('link', { name: 'Python from the beginning' }).click();
  await page.getByRole('link', { name: 'Watch a free lesson' }).click();
  await plays();
  assert.equal(page.url(), `${site}${shop}`); // in the place of its poster
  await page.getByRole('link', { name: 'All money back within 14 days' }).click();
  await page.getByText('50 % back within 30 days').waitFor();
  await look('terms');

  await page.goto(`${site}${shop}?lesson=${students.strangers.lesson}`);
  const taps = await buyAsStranger(page, students.strangers[screen], true) + 1;
  const atProvider = page.url();
  await page.goto(`${site}${shop}?way=yookassa%20RUB%20150000`); // as a link on a foreign page would
  await page.waitForLoadState('networkidle');
  assert.ok(await page.getByRole('button', { name: /^Buy for/ }).isVisible(), 'an address alone has ordered');
  await page.goto(atProvider);
  const watched = page.waitForRequest(`${site}/lessons/${students.strangers.lesson}/watch`);
  await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
  await watched;
  await plays();
  assert.match(page.url(), /\/purchases\//);
  await look('paid-playing');
  console.log(`${screen}: ${taps} taps from "I want this" to a playing video`);

  if (screen === 'phone') {
    await page.getByText('Ask for the money back').click();
    await page.getByLabel('What did not suit you?').fill('Too easy');
    await look('money-back');
    await page.getByRole('button', { name: 'Send the request' }).click();
    await page.getByText('You have asked for the money back.').waitFor();

    const plain = await page.context().browser().newContext({ javaScriptEnabled: false, locale: 'en-GB', viewport: { width: 320, height: 640 } });
    const tab = await plain.newPage();
    await tab.goto(`${site}${shop}`);
    console.log(`without JavaScript: ${await buyAsStranger(tab, students.strangers.plain, false)} taps to YooKassa`);
    await plain.close();
  }
  await page.goto('about:blank');
  await page.context().clearCookies();
}

await onEachScreen(site, async (page, screen) => {
  const student = students[screen];
  const look = async (name) => {
    await assertAccessible(page, `${name}, ${screen}`);
    await page.screenshot({ path: `${pictures}/shop-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  const atYooKassa = () => page.waitForURL(`${sandbox}/yookassa/pay/*`);

  await strangersWay(page, screen, look);

  // a stranger looks around, and signs in
  await page.goto(`${site}/shop`);
  await look('shelf');
  await page.getByRole('link', { name: 'Python from the beginning' }).click();
  await page.getByRole('link', { name: /^Buy for/ }).waitFor();
  await page.getByText('Videos open one by one, as the lessons are passed on Stepik.').waitFor();
  await look('product');
  await signIn(page, site, shop, student);

  // from a locked lesson to where one pays
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await look('locked-lesson');
  let taps = 0;
  for (const [role, name] of [['link', /^Buy/], ['link', 'Python from the beginning'], ['button', /^Buy for/]]) {
    const next = page.getByRole('main').getByRole(role, { name }).first();
    if (role === 'link' && taps > 0 && await next.count() === 0) continue; // one product is not listed, but shown
    taps += 1;
    await next.click();
    await page.waitForLoadState();
  }
  await atYooKassa();
  assert.ok(taps <= 3, `${taps} taps from a locked lesson to YooKassa`);

  // refused, then paid
  await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
  await look('yookassa');
  await page.getByRole('button', { name: 'Don’t pay' }).click();
  await page.getByRole('heading', { name: 'The payment did not go through' }).waitFor();
  await look('refused');
  await page.getByRole('button', { name: 'Pay $19' }).click(); // all ways are offered again, unfolded
  await page.waitForURL(`${sandbox}/stripe/pay/*`);
  if (screen === 'desk') await page.getByRole('button', { name: 'Pay $19' }).click();
  else {
    await page.getByRole('button', { name: 'Don’t pay' }).waitFor();
    await look('stripe');
    await page.getByRole('button', { name: 'Don’t pay' }).click();
    await page.getByRole('heading', { name: 'You have not paid' }).waitFor();
    await look('not-paid');
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*1,500/ }).click();
  }
  await page.getByRole('heading', { name: 'Paid: it is yours' }).waitFor();
  await look('paid');
  await page.getByRole('link', { name: 'To the videos' }).click();
  await page.waitForURL(`${site}/dashboard*`);
  await page.goto(`${site}/lessons/${student.lesson}?course=${student.course}`);
  await page.getByRole('button', { name: /^Watch/ }).waitFor();

  if (screen === 'phone') {
    await page.goto(`${site}${students.reviews}`);
    await page.getByRole('button', { name: /^Buy for/ }).click();
    await atYooKassa();
    await page.getByRole('button', { name: /^Pay .*700/ }).click();
    await page.getByRole('link', { name: 'To “Homework review”' }).click();
    await page.getByLabel('Link').fill('github.com/ann/loops');
    await look('review');
    await page.getByRole('button', { name: 'Send' }).click();
    await page.getByRole('heading', { name: 'Sent', exact: true }).waitFor();
    const { tasks: [task] } = await work('lease', {});
    await work(`${task.task_id}/complete`, { token: task.token, result: 'The loop is right.' });
    await page.getByRole('heading', { name: 'Done', exact: true }).waitFor(); // by itself
    await page.getByText('The loop is right.').waitFor();
    await look('review-done');
  }
  console.log(`${screen}: ${taps} taps from a locked lesson to YooKassa, refused, paid, open`);
}, [], [sandbox]);
