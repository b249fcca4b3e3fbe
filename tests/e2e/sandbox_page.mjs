// sandbox_page.mjs URL PICTURES SITE BOT: the browser's part of tests/e2e/test_sandbox_page.py. The script itself is the bot.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible } from './axe.mjs';
import { onEachScreen, showsBriefly } from './browser.mjs';

const [url, images, site, token] = process.argv.slice(2);
await mkdir(images, { recursive: true });

const expectText = (page, text, act) => showsBriefly(page.locator('#message[role=status]'), text, act);

async function bot(method, body = {}) {
  const response = await fetch(`${url}/bot${token}/${method}`, { method: 'POST', headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body) });
  const { ok, result, description } = await response.json();
  assert.ok(ok, `${method}: ${description}`);
  return result;
}

// The student's phone: what he writes and presses, what the bot sends and edits, and the site's Mini App.
async function phone(page, screen) {
  await page.goto(`${url}/phone`);
  const person = page.getByLabel('Signed in as');
  await person.selectOption({ index: screen === 'desk' ? 0 : 1 });
  const chat = Number(await person.inputValue());
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  const log = page.getByRole('log');
  await log.getByRole('button', { name: '/start' }).waitFor();

  await bot('setMyCommands', { commands: [{ command: 'help', description: 'What I can do' }] });
  const { message_id: message } = await bot('sendMessage', { chat_id: chat, text: '<b>Three</b> lessons are open.', parse_mode: 'HTML',
    reply_markup: { inline_keyboard: [[{ text: 'Check me', callback_data: 'check' }], [{ text: 'Courses', web_app: { url: `${site}/app` } }]] } });
  await log.locator('b', { hasText: 'Three' }).waitFor();
  await assertAccessible(page, `phone, ${screen}`);
  const heard = await bot('getUpdates', { offset: -1 });
  await log.getByRole('button', { name: 'Check me' }).click();
  const [{ callback_query: query }] = await bot('getUpdates', { offset: heard[0].update_id + 1, timeout: 10 });
  await expectText(page, 'Checked', () => bot('answerCallbackQuery', { callback_query_id: query.id, text: 'Checked' }));
  await bot('editMessageText', { chat_id: chat, message_id: message, text: 'Four lessons are open.',
    reply_markup: { inline_keyboard: [[{ text: 'Courses', web_app: { url: `${site}/app` } }]] } });
  await log.getByText('Four lessons are open.').waitFor();

  await page.getByLabel('Message').fill('/');
  await page.getByRole('button', { name: '/help What I can do' }).waitFor();
  await page.getByLabel('Message').fill('thank you');
  await page.keyboard.press('Enter');
  await log.getByText('thank you').waitFor();
  await page.screenshot({ path: `${images}/sandbox-${screen}-phone.png`, scale: 'css' });

  await log.getByRole('button', { name: 'Courses' }).click();
  await page.frameLocator('#app-frame').getByRole('heading', { name: /^(Home|Главная)$/ }).waitFor();
  await page.screenshot({ path: `${images}/sandbox-${screen}-phone-app.png`, scale: 'css' });
  await page.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('button', { name: 'Block', exact: true }).click();
  await page.getByText('blocked', { exact: true }).waitFor();
}

// Channels on the phone: a person adds the bot to a new channel, and another asks to join by the bot's link and reads a post.
async function channels(page, screen) {
  const allowed = { allowed_updates: ['my_chat_member', 'chat_join_request'] };
  let offset = ((await bot('getUpdates', { offset: -1, ...allowed }))[0]?.update_id ?? 0) + 1;
  const next = async (type) => {
    const [update] = await bot('getUpdates', { offset, timeout: 50 });
    offset = update.update_id + 1;
    return update[type];
  };
  await page.goto(`${url}/sandbox_bot?startchannel&admin=invite_users`);
  await page.getByLabel('Title').fill(`Club at the ${screen}`);
  await page.getByRole('button', { name: 'Create' }).click();
  const { chat } = await next('my_chat_member');
  await page.getByRole('button', { name: 'Remove the bot' }).waitFor();
  const { invite_link: link } = await bot('createChatInviteLink', { chat_id: chat.id, creates_join_request: true });
  await bot('sendMessage', { chat_id: chat.id, text: 'We meet on Friday.', reply_markup: { inline_keyboard: [[{ text: 'Tickets', url: site }]] },
    link_preview_options: { url: `${url}/media/cache/images/courses/247644/cover.png`, show_above_text: true } });

  await page.getByLabel('Signed in as').selectOption({ index: screen === 'desk' ? 1 : 0 });
  await page.goto(link);
  await page.getByRole('button', { name: 'Request to join' }).click();
  const log = page.getByRole('log');
  await log.getByText('Your request is awaiting').waitFor();
  await bot('approveChatJoinRequest', { chat_id: chat.id, user_id: (await next('chat_join_request')).from.id });
  await log.getByRole('button', { name: 'Tickets' }).waitFor();
  await log.getByRole('img', { name: 'Poster' }).evaluate((poster) => poster.decode());
  await assertAccessible(page, `channel, ${screen}`);
  await page.screenshot({ path: `${images}/sandbox-${screen}-phone-channel.png`, scale: 'css' });
  await page.getByRole('button', { name: 'Leave' }).click();
  await log.getByText('Only members see the posts.').waitFor();
  await bot('getUpdates', { allowed_updates: [] });
}

await onEachScreen(url, async (page, screen) => {
  await page.goto(`${url}/`);
  const tab = async (name) => {
    if (screen === 'phone') await page.getByRole('button', { name, exact: true }).click();
  };

  // pick a student: the first on the desktop, the second on the phone
  await tab('Students');
  const students = page.locator('#student-list button');
  const student = students.nth(screen === 'desk' ? 0 : 1);
  const name = await student.locator('span').first().textContent();
  await student.click();
  await page.locator('#who').getByText(name).waitFor();
  const lesson = page.locator('.lesson', { has: page.getByRole('button', { name: /^Pass: / }) }).first();
  const title = await lesson.getByRole('heading').textContent();
  await lesson.getByText('video is locked').waitFor();

  // pass it; the video unlocks by itself, by way of Stepik's grades, our daemons and Boomstream's buyers
  const startedAt = Date.now();
  await expectText(page, `Passed: ${title}`, () => lesson.getByRole('button', { name: `Pass: ${title}` }).click());
  const row = page.locator('.lesson', { has: page.getByRole('heading', { name: title, exact: true }) });
  const link = row.getByRole('link', { name: 'video is unlocked' });
  // The list has the last 25 calls, and calls to Stepik push this one out soon.
  await Promise.all([link.waitFor(), page.locator('#call-list').getByText('/api/ppv/addbuyer').first().waitFor({ state: 'attached' })]);
  console.log(`${screen}: "${title}" passed by a click, its video open on the page after ${Date.now() - startedAt} ms`);
  await page.screenshot({ path: `${images}/sandbox-${screen}-lessons.png`, fullPage: true, scale: 'css' });

  // the link plays
  const player = await page.request.get(new URL(await link.getAttribute('href'), url).href);
  assert.equal(player.status(), 200);
  assert.doesNotMatch(await player.text(), /access_restricted/);

  // an injected fault is toggled by its chip
  await tab('Faults');
  const chip = page.getByRole('button', { name: 'Stepik 429' });
  await chip.click();
  await page.locator('#rules').getByText('stepik: status_429 30 %').waitFor();
  await page.screenshot({ path: `${images}/sandbox-${screen}-faults.png`, fullPage: true, scale: 'css' });
  await page.getByRole('button', { name: 'Stepik 429', pressed: true }).click();
  await page.locator('#rules li').waitFor({ state: 'detached' });
  await page.locator('#call-list').getByText('/api/').first().waitFor();

  // a game day: its runner is notified of the button, and everybody sees the progress
  const reportGameDay = async (day) => (await page.request.put(`${url}/control/game-day`, { data: { ...day, status_page: `${site}/status` } })).json();
  await reportGameDay({ is_enabled: false, sabotages: [] });
  const pendingResponse = page.waitForResponse((r) => r.request().method() === 'POST' && r.url().endsWith('/game-day'));
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await pendingResponse;
  const hangs = { what: 'hangs', noticed_after: 3, said: 'boomstream-grant does not answer', healed_after: 2 };
  assert.deepEqual(await reportGameDay({ is_enabled: true, sabotages: [hangs, { what: 'memory' }] }), { is_requested: true });
  await page.locator('#sabotages').getByText('recovered after 2 s').waitFor();
  await page.screenshot({ path: `${images}/sandbox-${screen}-game-day.png`, fullPage: true, scale: 'css' });

  // invalid input shows an error and changes nothing
  await page.getByText('Custom fault…').click();
  await page.getByLabel('Only this path').fill('/api/nowhere');
  await page.locator('#kinds').selectOption('failed_200');
  await expectText(page, 'kind: ', () => page.getByRole('button', { name: 'Enable' }).click()); // Stepik is chosen: it has no such answer
  assert.equal(await page.locator('#rules li').count(), 0);

  // the other language, and the keyboard alone
  await page.getByRole('button', { name: 'Switch to Russian' }).or(page.locator('#language')).first().click();
  await page.getByRole('heading', { name: 'Песочница' }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'ru');
  await page.reload();
  await page.locator('#student-list button').first().waitFor({ state: 'attached' });
  await page.keyboard.press('Tab');
  assert.equal(await page.evaluate(() => document.activeElement.className), 'skip');
  await page.keyboard.press('Enter');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'lessons');

  await phone(page, screen);
  await channels(page, screen);
}, [/the server responded with a status of 400/], [site]); // the wrong entry
