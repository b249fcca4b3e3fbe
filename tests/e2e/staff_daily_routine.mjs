// staff_daily_routine.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_staff_daily_routine.py.
import assert from 'node:assert/strict';
import { assertAccessible } from './axe.mjs';
import { launch, screens } from './browser.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { bot, links } = JSON.parse(scenarioJson);
const browser = await launch();

// Signs in without a destination, which leads staff to Today.
async function signInAs(name, options) {
  const page = await (await browser.newContext({ locale: 'en-GB', ...options })).newPage();
  page.setDefaultTimeout(60_000);
  await page.goto(site + links[name]);
  await page.getByRole('main').getByRole('button', { name: 'Sign in' }).click();
  await page.waitForURL((url) => url.pathname !== '/login/link');
  if (page.url().includes('/profile/sign-in-methods')) await page.getByRole('link', { name: 'Not now' }).click();
  await page.waitForURL(`${site}/admin`);
  return page;
}

const textsOf = async (locator) => (await locator.allInnerTexts()).map((text) => text.trim());
const menuOf = (page) => textsOf(page.locator('.bar a:not(.group-page)'));
const linesOf = (page) => textsOf(page.locator('.needs li b'));
const kindsOf = (page) => page.locator('.needs li').evaluateAll((all) => [...new Set(all.map((li) => li.className.split('line-')[1]))]);

async function checkPage(page, name) {
  await assertAccessible(page, name);
  assert.equal(await page.evaluate(() => document.scrollingElement.scrollWidth > window.innerWidth), false, `${name} is too wide`);
  await page.screenshot({ path: `${images}/morning-${name}.png`, fullPage: true, scale: 'css' });
}

const owner = await signInAs('author', screens.desk);
const curator = await signInAs('curator', screens.phone);
const checker = await signInAs('checker', { ...screens.phone, viewport: { width: 320, height: 640 }, javaScriptEnabled: false });

assert.deepEqual(await menuOf(owner), ['Today', 'Contacts', 'Courses', 'Sales', 'Channels', 'Analytics']);
assert.deepEqual(await menuOf(curator), ['Today', 'Contacts', 'Courses', 'Analytics']);
assert.deepEqual(await menuOf(checker), ['Today', 'Courses']);
assert.deepEqual(await kindsOf(owner), ['homework', 'questions', 'stuck', 'stuck_student', 'away', 'ends']);
assert.deepEqual(await kindsOf(curator), ['questions', 'stuck', 'stuck_student', 'away', 'ends']);
assert.deepEqual(await linesOf(checker), ['2 submissions are awaiting review']);
await checker.locator('.settings > summary').click(); // it opens without a script
assert.deepEqual(await textsOf(checker.locator('.more a:visible')), ['My courses', 'Checker']);
await checkPage(owner, 'owner');
await checkPage(curator, 'curator');

assert.equal(await owner.locator('.figures div', { hasText: 'Active students' }).locator('strong').innerText(), '155');
const headline = 'Today 155 students were active, 6 passed lessons, 22 are stuck';
for (const text of [headline, 'Sales: 3 orders', ...await linesOf(owner)]) assert.ok(bot.text.includes(text), `the bot lacks “${text}”:\n${bot.text}`);
const linksOf = (section) => owner.locator(`[aria-labelledby=${section}] li .button:first-child`).evaluateAll((all) => all.map((a) => a.href));
assert.deepEqual(bot.links.slice(0, -1), [await owner.locator('#revenue a').evaluate((a) => a.href), ...await linksOf('news'), ...await linksOf('needs')]);

// Does `steps` from Today, and checks that they take `expectedClicks`. `formerClicks` is only printed: the clicks that
// the task took with the former menu of twelve entries, or null if the site could not do it then.
const counted = [];
async function task(name, page, { expectedClicks, formerClicks }, steps) {
  await page.goto(`${site}/admin`);
  let clicks = 0;
  const click = (locator) => { clicks += 1; return locator.click(); };
  const link = (label, line) => click((line ? page.locator(`.line-${line}`) : page).getByRole('link', { name: label, exact: typeof label === 'string' }).first());
  const press = (label) => click(page.getByRole('button', { name: label }));
  const waitToSee = (text) => page.getByText(text).first().waitFor();
  await steps({ page, click, link, press, waitToSee });
  assert.equal(clicks, expectedClicks, name);
  counted.push(`${name.padEnd(34)}${String(formerClicks ?? '–').padStart(6)}${String(clicks).padStart(6)}`);
}

await task('who needs me?', owner, { expectedClicks: 0, formerClicks: 1 }, async ({ waitToSee }) => {
  for (const line of ['22 students are stuck', '23 students have been inactive for two weeks', 'Access expires for 2 students']) await waitToSee(line);
});
await task("today's sales", owner, { expectedClicks: 0, formerClicks: 1 }, ({ waitToSee }) => waitToSee('5,970 ₽'));
await task('watch videos unlock', owner, { expectedClicks: 1, formerClicks: 3 }, async ({ page, link }) => {
  await link('Video unlocks');
  await page.locator('#live').waitFor();
});
await task('why is one stuck?', curator, { expectedClicks: 1, formerClicks: 1 }, async ({ link, waitToSee }) => {
  await link('Help student');
  await waitToSee(/3 of \d+/);
  await waitToSee('Unlock lesson');
});
await task('write to one', curator, { expectedClicks: 2, formerClicks: null }, async ({ page, link, press }) => {
  await link('Send a message');
  await press('Send to 1 student');
  await page.waitForURL(/\/admin\/messages\//);
});
await task('write to all who are stuck', curator, { expectedClicks: 2, formerClicks: null }, async ({ page, link, press }) => {
  await link('Message these students', 'stuck');
  await press('Send to 22 students');
  await page.waitForURL(/\/admin\/messages\//);
});
await task('open a lesson by hand', curator, { expectedClicks: 2, formerClicks: 2 }, async ({ page, link, press, waitToSee }) => {
  await link('Help student');
  await page.getByLabel('Internal note').first().fill('solved it on paper');
  await press('Unlock lesson');
  await waitToSee('Done.');
});
await task('answer a question', curator, { expectedClicks: 2, formerClicks: null }, async ({ page, link, press, waitToSee }) => {
  await link(/Answer/, 'questions');
  await page.getByLabel('Your answer').fill('As soon as you pass this one.');
  await press('Send reply');
  await waitToSee(/Your reply to .* was sent/);
});
const review = async ({ page, link, press }) => {
  await link('Review', 'homework');
  await press('Start review');
  await page.getByLabel('Result').fill('The loop is right.');
  await press('Done');
  await page.getByLabel('Result').waitFor({ state: 'detached' });
};
await task('check a piece of homework', checker, { expectedClicks: 3, formerClicks: 3 }, review);
await task('refund an order', owner, { expectedClicks: 4, formerClicks: 5 }, async ({ page, click, link, press }) => {
  await link('3 orders today');
  await link(/Homework review/);
  await click(page.getByText('Refund payment'));
  await page.getByLabel('Internal note').fill('bought by mistake');
  await press('Issue refund');
});
await task('invite a curator', owner, { expectedClicks: 5, formerClicks: null }, async ({ page, click, link, press, waitToSee }) => {
  await link('Courses');
  await link(/Sample/);
  await link('Team');
  await click(page.getByText('Invite team member'));
  await press('Create link');
  await waitToSee('Send this link to one person');
});
console.log(`${'clicks from Today'.padEnd(34)}before   now\n${counted.join('\n')}`);

await task('the last piece of homework', checker, { expectedClicks: 3, formerClicks: 3 }, review);
await checker.goto(`${site}/admin`);
await checker.getByText('All caught up. Nothing needs your attention.').waitFor();

await owner.getByRole('link', { name: 'Guests and invitations' }).click();
await owner.waitForLoadState();
assert.deepEqual(await textsOf(owner.locator('.bar [aria-current]')), ['Contacts', 'Guests and invitations']);
await owner.getByRole('link', { name: 'Health' }).click();
await owner.getByRole('heading', { name: 'All systems operational' }).waitFor();
assert.doesNotMatch(await owner.getByRole('main').innerText(), /percentile|Compare/);
await checkPage(owner, 'health');
await browser.close();
