// course.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_course.py. On the first screen the course is
// connected from nothing, by ten clicks and fields at most; then, on both, its keys are given again, and videos and
// rules change.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { assertAccessibleOn } from './axe.mjs';
import { onEachScreen } from './browser.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { email, code, course, student, found, group, single, videos, sandbox } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });
const table = (rows) => rows.map(([, media, subscription, title]) => `${title}\t1\t${media}\t${subscription}`).join('\n');

async function selectInMenu(page, lesson, name) {
  await page.locator(`#lesson-${lesson} summary`).click();
  await page.locator(`#lesson-${lesson} .menu`).getByText(name, { exact: true }).click();
}
const openLessons = (page) => page.getByRole('link', { name: /^Lessons/ }).click();

// Follows the first action that each page offers. The link to the videos appears once the lessons have come from Stepik.
async function connectFirstCourse(page, checkPage) {
  let taken = 0;
  const press = async (role, name) => {
    taken += 1;
    await page.getByRole(role, { name }).first().click();
  };
  const fill = async (label, text) => {
    taken += 1;
    await page.getByLabel(label).fill(text);
  };
  await checkPage('today-before');
  await press('link', 'Connect this course');
  await fill('Client ID', 'sandbox-client');
  await fill('Client secret', 'sandbox-secret');
  await fill('Project API key', 'sandbox-key');
  await page.getByText('Use an existing subscription').click();
  await fill('Default subscription code', group);
  await press('button', 'Verify and save');
  await page.getByText('API keys saved.').waitFor();
  await press('link', 'Select videos');
  await page.getByText('Matched by title: 51 of 51.').waitFor();
  await checkPage('media-choice');
  await press('button', 'Preview changes');
  await page.getByText('51 videos will be added').waitFor();
  await checkPage('media-choice-difference');
  await press('button', /^Save$/);
  await page.getByText('Videos saved.').waitFor();
  console.log(`51 videos connected from nothing by ${taken} clicks and fields`);
  assert.ok(taken <= 10, `${taken} clicks and fields`);
  await page.goto(`${site}/admin/courses/${course}`);
  await page.getByText('of 51 videos are ready').waitFor();
  await page.getByText('Subscription: one code unlocks 51 videos').waitFor();
  await checkPage('subscription-red');
  await page.getByRole('link', { name: 'Set up subscription' }).click();
  const check = async (subscription, result) => {
    await page.getByLabel('New subscription code').fill(subscription);
    await page.getByRole('button', { name: 'Check subscription' }).click();
    await page.getByText(result).waitFor();
  };
  await check(videos[0][2], videos[1][1]); // it has the first video only
  await checkPage('subscription-lacks');
  await check(single, 'with all the videos');
  await checkPage('subscription-preview');
  await page.getByRole('button', { name: `Switch to ${single}` }).click();
  await page.getByText('each new code unlocks only one lesson').waitFor();

  const [[freeLesson]] = videos;
  await openLessons(page);
  await selectInMenu(page, freeLesson, 'Make free');
  await page.getByText('Saved.').waitFor();
  const watch = page.getByRole('link', { name: 'Watch as a visitor' });
  for (let reloads = 0; (await watch.count()) === 0; reloads += 1) {
    assert.ok(reloads < 300, 'the free lesson never played');
    await page.reload();
  }
  await checkPage('free-lessons');
  await openLessons(page);
  await selectInMenu(page, freeLesson, 'Description');
  await page.getByLabel('Lesson description').fill('Download the [slides](https://example.org/slides).');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Saved.').waitFor();
  await checkPage('description');
  await openLessons(page);
  await selectInMenu(page, freeLesson, 'Free lesson');
  await watch.click();
  await page.getByRole('link', { name: 'slides' }).waitFor();
  await page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  await checkPage('free-lesson');

  await page.goto(`${site}/admin/courses/${course}`);
  await page.getByRole('link', { name: /^(The c|C)onnection test/ }).click(); // it began when the course was connected
  await page.getByText(/^Connection test on .*: passed/).waitFor({ timeout: 200_000 });
  await page.getByRole('heading', { name: 'Last step: watch a video' }).waitFor();
  await checkPage('probe');
  await page.getByRole('link', { name: 'Back to lessons' }).click();
  await page.getByRole('link', { name: 'Set school name' }).click();
  await page.getByLabel('School name').fill('Python School');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('banner').getByText('Python School').waitFor();
  await page.goto(`${site}/admin/courses/${course}`);
  await page.getByRole('heading', { name: '1 step to go' }).waitFor(); // once the students were read
  await page.getByRole('link', { name: 'Show links' }).waitFor(); // no student has opened one
  await page.getByRole('link', { name: 'Today' }).first().click();
  await page.getByRole('heading', { name: 'Today' }).waitFor();
  await checkPage('today');
}

await onEachScreen(site, async (page, screen) => {
  const isFirst = screen === 'desk';
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    const wider = await page.evaluate(() => document.scrollingElement.scrollWidth - window.innerWidth);
    assert.ok(wider <= 0, `${name} is ${wider} px wider than the screen`);
    await page.screenshot({ path: `${images}/course-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };
  const enterCredentials = async (secret, key, subscription) => {
    await page.getByLabel('Client ID').fill('sandbox-client');
    await page.getByLabel('Client secret').fill(secret);
    await page.getByLabel('Project API key').fill(key);
    await page.getByLabel('Test the connection').uncheck();
    if (!(await page.getByLabel('Default subscription code').isVisible())) await page.getByText('Use an existing subscription').click();
    await page.getByLabel('Default subscription code').fill(subscription);
    await page.getByRole('button', { name: 'Verify and save' }).click();
  };

  await signIn(page, site, '/admin', { email, code });
  if (isFirst) await connectFirstCourse(page, checkPage);
  await page.getByRole('link', { name: 'Courses', exact: true }).click();
  await page.getByRole('heading', { name: 'Courses' }).waitFor();
  await checkPage('list');
  await page.goto(`${site}/admin/courses/connect?course=${course}`);

  // wrong keys first: a sentence for each, and no secret comes back
  await checkPage('connect');
  await enterCredentials('wrong-secret', 'wrong-key', 'NOSUCH');
  await page.getByText('Stepik rejected this client ID and secret.').waitFor();
  await page.getByText('Boomstream rejected this API key.').waitFor();
  assert.equal(await page.getByLabel('Client ID').inputValue(), 'sandbox-client');
  assert.equal(await page.getByLabel('Client secret').inputValue(), '');
  assert.ok(!(await page.content()).includes('wrong-secret'), 'a secret is in the page');
  await checkPage('connect-wrong');
  await enterCredentials('sandbox-secret', 'sandbox-key', 'NOSUCH');
  await page.getByText('No subscription with this code').waitFor();
  await enterCredentials('sandbox-secret', 'sandbox-key', single);
  await page.getByText('API keys saved.').waitFor();

  await checkPage('course');

  // a table with one bad row, its difference, corrected, saved
  await openLessons(page);
  await page.locator('summary', { hasText: 'Course actions' }).click();
  await page.getByRole('link', { name: 'Paste a table or CSV' }).click();
  const wanted = videos.slice(0, isFirst ? 4 : 3);
  const field = page.getByLabel('One lesson and its video per line');
  await field.fill(`${table(wanted)}\n${wanted[0][3]}\t2\tbad`);
  await page.getByRole('button', { name: 'Preview changes' }).click();
  await page.getByText(`Line ${wanted.length + 1}: Enter a video code of 8 Latin letters and digits`).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Save' }).count(), 0);
  await checkPage('media-bad');
  await field.fill(table(wanted));
  await page.getByRole('button', { name: 'Preview changes' }).click();
  await page.getByRole('cell', { name: 'removed' }).first().waitFor();
  await checkPage('media-difference');
  await page.getByRole('button', { name: 'Save and remove omitted videos' }).click();
  await page.getByText('Videos saved.').waitFor();
  const deadline = Date.now() + 60_000;
  while (await page.locator('#lesson-table .badge', { hasText: 'Ready' }).count() !== wanted.length) {
    assert.ok(Date.now() < deadline, 'each video gets its status');
    await page.reload();
  }
  await checkPage('media');

  // one more video, where its lesson stands
  const [lesson, media] = videos[wanted.length];
  await selectInMenu(page, lesson, 'Add video');
  await page.getByText('matched by title').waitFor();
  await checkPage('media-lesson');
  await page.getByLabel('Boomstream video code or URL').fill(`https://play.boomstream.com/${media}`);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Videos saved.').waitFor();
  await selectInMenu(page, lesson, 'Preview');
  await page.frameLocator(`iframe[src*="/${media}?"]`).locator('body[data-state=plays]').waitFor();
  await checkPage('preview');

  // who would gain, then the rule; the first lesson has no tasks and is open to everybody anyway
  await openLessons(page);
  await selectInMenu(page, wanted[isFirst ? 1 : 2][0], 'Edit rule');
  await page.getByLabel('Unlocks', { exact: true }).selectOption('on_enrollment');
  for (let looks = 0; ; looks += 1) { // the first sweep may be under way
    await page.getByRole('button', { name: 'Preview who gets access' }).click();
    await page.getByRole('heading', { name: 'Who gets access' }).waitFor();
    if ((await page.getByText(student).count()) > 0) break;
    assert.ok(looks < 300, 'the student was never found');
    await page.goBack();
  }
  await page.getByText(`${isFirst ? '1 person' : '2 people'} would get access immediately.`).waitFor(); // the found one, too
  await checkPage('rule-gains');
  await page.getByRole('button', { name: 'Save rule' }).click();
  await page.getByText('Rule saved.').waitFor();
  await checkPage('rules');

  // the author's endpoint receives a webhook and verifies its signature
  const deliveries = [];
  const endpoint = createServer(async (request, response) => {
    deliveries.push({ headers: request.headers, body: Buffer.concat(await request.toArray()).toString() });
    response.end('thanks');
  }).listen(0, '127.0.0.1');
  await once(endpoint, 'listening');
  await page.locator('.settings > summary').click();
  await page.getByRole('link', { name: 'Webhooks' }).click();
  if (!isFirst) await page.getByText('New webhook').click();
  await page.getByLabel('Endpoint URL').fill(`http://127.0.0.1:${endpoint.address().port}/hook`);
  await page.getByRole('button', { name: 'Create webhook' }).click();
  const secret = await page.locator('.code').textContent();
  await checkPage('webhook-secret');
  await page.getByRole('link', { name: 'View webhook' }).click();
  await page.getByRole('button', { name: 'Send test event' }).click();
  const webhookRow = page.getByRole('row').filter({ hasText: 'Test event' }).getByRole('cell', { name: 'delivered' });
  for (let reloads = 0; (await webhookRow.count()) === 0; reloads += 1) {
    assert.ok(reloads < 300, 'the test event was never delivered');
    await page.reload();
  }
  const { headers, body } = deliveries.find((h) => JSON.parse(h.body).type === 'webhook_test');
  const signed = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`;
  const signature = createHmac('sha256', Buffer.from(secret.slice(6), 'base64')).update(signed).digest('base64');
  assert.equal(headers['webhook-signature'], `v1,${signature}`);
  await checkPage('webhook');
  await page.getByRole('main').getByRole('link', { name: 'Webhooks' }).click();
  await checkPage('webhooks');
  endpoint.close();
  endpoint.closeAllConnections();

  // a new student, whom Stepik knows by email
  await page.goto(`${site}/admin/students`);
  await page.getByText('New student').click();
  const form = page.locator('form[action="/admin/students"][method=post]');
  await form.getByLabel('Email').fill(found[screen].email);
  await form.getByLabel('Access code (9 digits)').fill(isFirst ? '323456789' : '423456789');
  await form.getByRole('button', { name: 'Create' }).click();
  await page.getByText('Find on Stepik').first().click();
  await page.getByRole('button', { name: 'Find on Stepik' }).click();
  await page.getByRole('heading', { name: 'Found on Stepik' }).waitFor();
  await page.getByText('Edit details').click();
  await checkPage('student-found');
  await page.getByRole('button', { name: 'Link this account' }).click();
  await page.getByText('Done.').waitFor();
  assert.equal(await page.getByLabel('Stepik ID', { exact: true }).inputValue(), String(found[screen].user));
  console.log(`${screen}: connected the course, mapped videos, saved a rule, received a webhook, found a student`);
}, [/the server responded with a status of 422/], // what is rejected on purpose
[sandbox]); // the player
