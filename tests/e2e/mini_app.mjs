// mini_app.mjs SITE SANDBOX TELEGRAM PICTURES SCENARIO: the browser's part of tests/e2e/test_mini_app.py. TELEGRAM is an origin of its own
// that this script serves: a page that shows the Mini App in a frame and plays Telegram's side.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { assertAccessible, colorRules } from './axe.mjs';
import { forgetCookies, onEachScreen, unfold } from './browser.mjs';
import { initData } from './telegram_init_data.mjs';
import { signIn } from './sign_in.mjs';

const [site, sandbox, telegram, images, scenarioJson] = process.argv.slice(2);
const { bot, students } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

// As Telegram's apps have them; a hint is too faint to be read as text.
const themes = {
  light: { bg_color: '#ffffff', text_color: '#000000', hint_color: '#999999', link_color: '#2481cc', button_color: '#2481cc',
    button_text_color: '#ffffff', secondary_bg_color: '#f1f1f1', accent_text_color: '#2481cc', subtitle_text_color: '#999999' },
  dark: { bg_color: '#17212b', text_color: '#f5f5f5', hint_color: '#708599', link_color: '#6ab3f3', button_color: '#5288c1',
    button_text_color: '#ffffff', secondary_bg_color: '#232e3c', accent_text_color: '#6ab2f2', subtitle_text_color: '#708599' },
};

const fragment = (data, theme) => new URLSearchParams({ ...(data && { tgWebAppData: data }), tgWebAppVersion: '8.0',
  tgWebAppPlatform: 'weba', tgWebAppThemeParams: JSON.stringify(themes[theme]) });

// ---- Telegram's side ----

const host = `<!doctype html><html lang="en"><meta name="viewport" content="width=device-width, initial-scale=1"><title>Telegram</title>
<style>body { margin: 0; height: 100vh; display: grid; grid-template-rows: 3rem 1fr auto; font: 1rem system-ui; background: #17212b }
iframe { border: 0; width: 100%; height: 100% } button { font: inherit; color: #fff; background: none; border: 0; padding: .75rem }
#main { font-weight: 600 } [hidden] { display: none }</style>
<header><button id="back" hidden>←</button></header><iframe id="app" allow="camera; microphone; geolocation; fullscreen"
sandbox="allow-scripts allow-same-origin allow-popups allow-forms allow-modals allow-storage-access-by-user-activation"></iframe>
<button id="main" hidden></button>
<script>
const app = document.querySelector('#app'), back = document.querySelector('#back'), main = document.querySelector('#main');
const events = [];
const say = (eventType, eventData) => app.contentWindow.postMessage(JSON.stringify({ eventType, eventData }), '*');
back.onclick = () => say('back_button_pressed');
main.onclick = () => say('main_button_pressed');
addEventListener('message', (message) => {
  if (message.source !== app.contentWindow) return;
  const { eventType, eventData } = JSON.parse(message.data);
  events.push([eventType, eventData]);
  if (eventType === 'web_app_setup_back_button') back.hidden = !eventData.is_visible;
  if (eventType === 'web_app_setup_main_button') {
    main.hidden = !eventData.is_visible;
    main.textContent = eventData.text ?? '';
    main.disabled = eventData.is_active === false;
    main.style.background = eventData.color ?? '';
    main.style.color = eventData.text_color ?? '';
  }
  if (eventType === 'web_app_request_safe_area') say('safe_area_changed', { top: 0, right: 0, bottom: 20, left: 0 });
  if (eventType === 'web_app_request_content_safe_area') say('content_safe_area_changed', { top: 10, right: 0, bottom: 0, left: 0 });
});
app.src = decodeURIComponent(location.hash.slice(1));
</script></html>`;
const server = createServer((request, response) => {
  response.setHeader('Content-Type', request.url === '/' ? 'text/html; charset=utf-8' : 'image/svg+xml');
  response.end(request.url === '/' ? host : '<svg xmlns="http://www.w3.org/2000/svg"/>');
});
await new Promise((listening) => { server.listen(new URL(telegram).port, '127.0.0.1', listening); });

// Opens the app as Telegram does, and returns its iframe.
async function open(page, path, data, theme = 'light') {
  await page.goto('about:blank');
  await page.goto(`${telegram}/#${encodeURIComponent(`${site}${path}#${fragment(data, theme)}`)}`);
  const frame = await (await page.locator('#app').elementHandle()).contentFrame();
  await frame.waitForURL(`${site}/app**`);
  return frame;
}

const heading = (frame, name) => frame.getByRole('heading', { level: 1, name }).waitFor();
const postTelegramEvent = (page, eventType, eventData) => page.evaluate(([type, data]) => say(type, data), [eventType, eventData]);

async function passOnStepik({ course, user, lesson }) {
  const done = await fetch(`${sandbox}/control/pass`, { method: 'POST', headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ course, user, lesson }) });
  assert.ok(done.ok, `passing: ${done.status}`);
}

async function control(path, body) {
  const done = await fetch(`${sandbox}/control/telegram/${path}`, body && { method: 'POST',
    headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.ok(done.ok, `${path}: ${done.status}`);
  return done.json();
}

// Asks the sandbox until `probe` finds something.
async function pollUntil(description, probe) {
  for (const until = Date.now() + 60_000; Date.now() < until;) {
    const seen = await probe();
    if (seen) return seen;
  }
  throw new Error(`timed out waiting for: ${description}`);
}

// A buyer without Stepik finds a lesson by its title, and asks a question there.
async function askAtFoundLesson(frame, checkPage) {
  await frame.getByRole('link', { name: 'Home', exact: true }).first().click();
  await heading(frame, 'Home');
  const title = await frame.locator('.plan [data-state=open] .title').first().textContent();
  await frame.getByRole('searchbox').fill(title.toUpperCase());
  await frame.getByRole('searchbox').press('Enter');
  await heading(frame, 'Search lessons');
  await checkPage(frame, 'search');
  await frame.getByRole('link', { name: title }).first().click();
  await frame.getByRole('link', { name: 'Ask a question' }).click();
  await frame.getByLabel('Your question').fill('Where are the slides?');
  await frame.getByRole('button', { name: 'Send' }).click();
  await heading(frame, 'Your question');
  await frame.getByText(`Lesson: ${title}`).waitFor();
}

// From /start to a bought video that plays; returns the taps after /start. Telegram's sheet "Pay" is one of them.
async function checkGuestPurchase(page, user, watchesFirst, checkPage) {
  let taps = 0;
  const tap = (action) => { taps += 1; return action(); };
  await control('send', { user, text: '/start' });
  const hello = await pollUntil('the greeting', async () => (await control(`chat?user=${user}`)).messages.find((m) => m.from.is_bot));
  assert.match(hello.text, /The whole course · 250 ⭐/);
  const button = hello.reply_markup.inline_keyboard.flat().find(({ text }) => text.includes(watchesFirst ? 'free lesson' : 'Buy for 250'));
  const frame = await tap(() => open(page, button.web_app.url.slice(site.length), initData(bot, user)));
  const plays = () => frame.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  if (watchesFirst) {
    await plays();
    await checkPage(frame, 'free');
    await tap(() => frame.getByRole('link', { name: 'Get the full course' }).click());
  }
  await heading(frame, 'The whole course');
  assert.match(await frame.getByRole('link', { name: 'I already have an account' }).getAttribute('href'), /\?start=link$/);
  assert.ok(await frame.getByLabel('Email for receipt').isHidden(), 'Stars need no address');
  await checkPage(frame, 'product');
  await tap(() => frame.getByRole('button', { name: /250/ }).first().click());
  const [, { slug }] = await (await page.waitForFunction(() => events.find(([type]) => type === 'web_app_open_invoice'))).jsonValue();
  const { checkout } = await tap(() => control('pay', { user, invoice: slug }));
  await pollUntil('the payment', async () => (await control(`checkouts/${checkout}`)).state === 'paid');
  await postTelegramEvent(page, 'invoice_closed', { slug, status: 'paid' });
  await frame.locator('.playback:has([data-retry])').waitFor(); // the buyer's own player
  await plays();
  assert.ok(await frame.locator('#existing-account-hint').isHidden());
  await checkPage(frame, 'bought');
  if (watchesFirst) await askAtFoundLesson(frame, checkPage);
  return taps;
}

// Questions from the site, the Mini App and the chat are answered on one page, and each answer comes back where the
// question was asked.
async function checkSupportQuestions(page, { guest }, checkPage) {
  const author = await (await page.context().browser().newContext({ locale: 'en-GB' })).newPage();
  await signIn(author, site, '/admin/faq', { email: 'author@example.org', code: '223456789' });
  const ask = async (where, text) => {
    await where.getByLabel('Your question').fill(text);
    await where.getByRole('button', { name: 'Send' }).click();
    await heading(where, 'Your question');
  };
  const answer = async (prompt, text) => {
    await author.goto(`${site}/admin`);
    await author.getByRole('link', { name: 'Answer questions' }).click();
    const card = author.locator('.card', { hasText: prompt });
    await card.getByLabel('Your answer').fill(text);
    await card.getByRole('button', { name: 'Send reply' }).click();
    await author.getByText(`Your reply to “${prompt}” was sent.`).waitFor();
  };

  await signIn(page, site, '/help/ask', { email: 'asker@example.org', code: '323456789' });
  await ask(page, 'Is there a certificate?');
  await answer('Is there a certificate?', 'Yes, from Stepik.');
  await page.reload();
  await page.getByText('Yes, from Stepik.').waitFor();
  await author.getByRole('button', { name: 'Add to FAQ' }).click();
  await heading(author, 'FAQ');
  await forgetCookies(page);
  await page.goto(site);
  await page.getByText('Is there a certificate?').waitFor();
  await page.getByRole('link', { name: 'The whole course' }).first().click();
  await heading(page, 'The whole course');
  await page.getByText('Is there a certificate?').click();
  await page.getByText('Yes, from Stepik.').waitFor();

  const frame = await open(page, '/app', initData(bot, guest));
  await frame.getByRole('link', { name: 'Help', exact: true }).click();
  await frame.getByText('Is there a certificate?').waitFor();
  await checkPage(frame, 'help');
  await frame.getByRole('link', { name: 'Contact support' }).click();
  await ask(frame, 'May I skip lesson 2?');
  await answer('May I skip lesson 2?', 'You may.');
  const again = await open(page, new URL(frame.url()).pathname, initData(bot, guest));
  await again.getByText('You may.').waitFor();
  await checkPage(again, 'question');

  const { user } = await control('users', { first_name: 'Bob', language_code: 'en' });
  const botSays = (text) => pollUntil(text, async () => (await control(`chat?user=${user}`)).messages
    .find((m) => m.from.is_bot && m.text.includes(text)));
  await control('send', { user, text: '/help' });
  const help = await botSays('/paysupport');
  assert.equal(help.reply_markup.inline_keyboard[0][0].text, 'Is there a certificate?');
  await control('press', { user, message: help.message_id, data: 'ask' });
  await botSays('Send your question');
  await control('send', { user, text: 'Can I pay later?' });
  await botSays('You will get a reply in this chat');
  await answer('Can I pay later?', 'The first lesson is free.');
  await botSays('The first lesson is free.');
  await author.context().close();
}

try {
  await onEachScreen(telegram, async (page, screen) => {
    const student = students[screen];
    const checkPage = async (frame, name) => {
      for (const theme of ['dark', 'light']) {
        await postTelegramEvent(page, 'theme_changed', { theme_params: themes[theme] });
        await frame.locator(`html[data-scheme=${theme}]`).waitFor();
        await assertAccessible(frame, `${name}, ${theme}`, theme === 'light' ? { axeOptions: colorRules } : {});
        await page.screenshot({ path: `${images}/mini_app-${screen}-${theme}-${name}.png`, scale: 'css' });
      }
      const wider = await frame.evaluate(() => document.scrollingElement.scrollWidth - window.innerWidth);
      assert.ok(wider <= 0, `${name}: ${wider} px wider than the frame`);
    };
    const mainButton = page.locator('#main');
    const backButton = page.locator('#back');

    // The dashboard, in Telegram's colors and inside what the device leaves free.
    const data = initData(bot, student.telegram);
    const frame = await open(page, '/app', data, 'dark');
    await heading(frame, 'Home');
    assert.equal(await frame.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(23, 33, 43)');
    assert.deepEqual(await frame.evaluate(() => [getComputedStyle(document.body).paddingTop, getComputedStyle(document.querySelector(innerWidth < 960 ? '.bar' : 'body'))
      .paddingBottom]), ['10px', '20px']);
    assert.equal(await frame.evaluate(() => window.location.hash), '', 'the init data stays in the address');
    assert.deepEqual(await page.context().cookies(), [], 'the app sets cookies');
    const posted = await page.evaluate(() => events.map(([type]) => type));
    for (const event of ['iframe_ready', 'web_app_ready', 'web_app_expand']) assert.ok(posted.includes(event), event);
    await checkPage(frame, 'dashboard');

    // Passed, "Refresh progress" by Telegram's main button, and open without anybody touching it.
    // Live updates are held until the press, because an unlocked video would take the main button.
    const { promise: released, resolve: release } = Promise.withResolvers();
    await page.route('**/app/parts/dashboard', (route) => released.then(() => route.continue()));
    await passOnStepik(student);
    await mainButton.getByText('Refresh progress').waitFor();
    await Promise.all([page.waitForRequest('**/app/dashboard/check'), mainButton.click()]);
    release();
    const lesson = frame.locator(`[data-lesson="${student.course}-${student.lesson}"]`);
    await frame.locator(`[data-lesson="${student.course}-${student.lesson}"][data-state=open]`).waitFor({ state: 'attached' });
    await frame.getByRole('status').getByText(': unlocked.').waitFor({ state: 'attached' });

    // The new video plays at one tap.
    await frame.locator('.card').getByRole('button', { name: /^Watch/ }).click();
    await frame.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
    await backButton.click();
    await heading(frame, 'Home');

    // Its own page: watch by the main button, once for each press; back by Telegram's.
    assert.ok(await backButton.isHidden());
    await unfold(lesson);
    await lesson.locator('.title').click();
    await frame.getByRole('heading', { name: 'Home', exact: true }).waitFor({ state: 'detached' }); // it has a button "Watch", too
    await frame.getByRole('button', { name: /^Watch/ }).waitFor();
    await checkPage(frame, 'lesson');
    assert.equal(await mainButton.textContent(), 'Watch');
    const watchRequest = page.waitForRequest(`**/app/lessons/${student.lesson}/watch`);
    await mainButton.click();
    const player = frame.frameLocator('iframe.player');
    await player.locator('body[data-state=plays]').waitFor();
    assert.ok(await mainButton.isHidden(), 'the main button takes room from the video');
    await checkPage(frame, 'lesson-playing');
    const link = `/app/play/${(await watchRequest).postDataJSON().link}`;
    assert.match(link, /^\/app\/play\/[0-9a-f]{64}$/);
    await frame.evaluate((src) => { document.querySelector('iframe.player').src = `${src}?again`; }, link);
    await frame.locator('.playback-help').getByText('This video link has expired').waitFor();
    await backButton.click();
    await heading(frame, 'Home');
    await backButton.waitFor({ state: 'hidden' });

    // The session survives a reload, and a second launch with the same init data.
    await unfold(lesson);
    await lesson.locator('.title').click();
    await frame.getByRole('button', { name: /^Watch/ }).waitFor();
    await frame.evaluate(() => window.location.reload());
    await frame.getByRole('button', { name: /^Watch/ }).waitFor();
    await heading(await open(page, '/app', data), 'Home');

    // Telegram opens the links to other sites.
    const opened = await open(page, '/app', initData(bot, student.telegram, `lesson_${student.lesson}`)); // and a deep link
    await opened.getByRole('link', { name: 'On Stepik', exact: true }).click();
    const prompt = await page.waitForFunction(() => events.find(([type]) => type === 'web_app_open_link'));
    assert.match((await prompt.jsonValue())[1].url, /^http:\/\/127\.0\.0\.1:\d+\/lesson\/\d+/); // the sandbox's Stepik

    // Another daemon's page is one of the app's, and its form does there what it does on the site.
    const guest = await open(page, '/app/invitations?from=notice', initData(bot, student.guest));
    await heading(guest, 'Invitations');
    await checkPage(guest, 'invitations');
    await guest.getByRole('button', { name: 'Decline' }).click();
    await guest.getByText('You do not have guest access to any course.').waitFor();
    await guest.getByRole('link', { name: 'Go to videos' }).click();
    await heading(guest, 'Home');
    const invited = await open(page, `/app${new URL(student.link).pathname}`, initData(bot, student.guest));
    await invited.getByRole('heading', { name: /^You are invited to/ }).waitFor();
    await checkPage(invited, 'invite');
    await invited.getByRole('button', { name: 'Accept invitation' }).click();
    await heading(invited, 'Home');

    // The bot's "watch": signed in, and playing at once.
    const watching = await open(page, `/app/watch/${student.lesson}/1`, initData(bot, student.telegram));
    await watching.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();

    // The profile changes the language and signs out. The same init data no longer signs in then.
    await backButton.click();
    await watching.getByRole('link', { name: 'Profile' }).click();
    await heading(watching, 'Profile');
    await checkPage(watching, 'profile');
    await watching.getByLabel('Language').selectOption('uk');
    await watching.getByRole('button', { name: 'Save' }).first().click();
    await heading(watching, 'Профіль');
    assert.deepEqual(await watching.locator('.bar a').allTextContents(), ['Головна', 'Моє', 'Каталог', 'Допомога', 'Профіль']);
    assert.equal(await watching.locator('.bar [aria-current]').textContent(), 'Профіль');
    assert.equal(await watching.evaluate(() => document.documentElement.lang), 'uk');
    const over = initData(bot, student.telegram);
    const leaving = await open(page, '/app/profile', over);
    await leaving.getByRole('button', { name: 'Вийти' }).click();
    await heading(leaving, 'Ви вийшли');
    assert.ok(await leaving.locator('.bar').isHidden());
    await heading(await open(page, '/app', over), 'You are signed out');

    // Failed sign-ins show what to do.
    await heading(await open(page, '/app', null), 'Could not verify your Telegram account');
    await heading(await open(page, '/app', `${initData(bot, student.telegram)}0`), 'You are not signed in');
    await page.goto(`${site}/app`);
    await heading(page, 'Open this page in Telegram');
    assert.equal(await page.getByRole('link', { name: 'Open the bot' }).getAttribute('href'), `${telegram}/sandbox_bot`);
    await assertAccessible(page, 'outside');
    await page.screenshot({ path: `${images}/mini_app-${screen}-outside.png`, scale: 'css' });

    // An anonymous visitor never leaves Telegram; on the phone the way leads through the free lesson.
    const taps = await checkGuestPurchase(page, student.stranger, screen === 'phone', checkPage);
    assert.ok(taps <= 4, `${taps} taps`);
    console.log(`${screen}: ${taps} taps from /start to a bought video that plays`);

    // The menu button shows a new user the shop.
    await (await open(page, '/app', initData(bot, 99))).getByText('The whole course').first().waitFor();
    if (screen === 'phone') await checkSupportQuestions(page, student, checkPage);
    console.log(`${screen}: the Mini App in Telegram's frame, its buttons and its colours`);
  }, [/the server responded with a status of (403|410)/], // what is rejected on purpose
  [site, sandbox]);
} finally {
  server.close();
}
