// site.mjs SITE SANDBOX PICTURES STUDENTS: the browser's part of tests/e2e/test_site.py.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible, assertAccessibleOn } from './axe.mjs';
import { launch, onEachScreen, screens, showsBriefly, unfold } from './browser.mjs';

const [site, sandbox, images, scenarioJson] = process.argv.slice(2);
const students = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

const lessonOf = (page, { course, lesson }) => page.locator(`[data-lesson="${course}-${lesson}"]`);

async function callSandbox(method, path, data) {
  const done = await fetch(`${sandbox}/control/${path}`, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(data) });
  assert.ok(done.ok, `${path}: ${done.status}`);
}
const passOnStepik = ({ course, user, lesson }) => callSandbox('POST', 'pass', { course, user, lesson });
const changeSandbox = (knobs) => callSandbox('PUT', 'settings', knobs);

// From the start page to the dashboard; `checkPage` sees every page on the way.
async function signIn(page, student, checkPage) {
  await page.goto(`${site}/`);
  await checkPage('home');
  await page.getByRole('banner').getByRole('link', { name: 'Sign in' }).click();
  await page.getByText('Use email or another sign-in method').click();
  await page.getByLabel('Email').fill(student.email);
  await page.getByLabel('Access code (9 digits)').fill('987654321');
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('alert').getByText('Incorrect email or access code').waitFor();
  assert.equal(await page.getByLabel('Email').inputValue(), student.email); // need not be typed again
  await checkPage('login');
  await page.getByLabel('Access code (9 digits)').fill(student.code.match(/.{3}/g).join('-')); // as Boomstream writes it
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('heading', { name: 'How will you sign in from now on?' }).waitFor();
  await checkPage('sign-in-methods');
  await page.getByRole('link', { name: 'Not now' }).click();
  await page.getByRole('heading', { name: 'Home', exact: true }).waitFor();
}

// Switches the language to Ukrainian, and back to English.
async function changeLanguage(page) {
  await page.getByRole('button', { name: 'Українська' }).click();
  await page.getByRole('heading', { name: 'Наші курси' }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'uk');
  await page.getByRole('button', { name: 'English' }).click();
  await page.getByRole('heading', { name: 'Our courses' }).waitFor();
}

// The video plays in its frame, once for each press of the button.
async function watch(page, lesson, checkPage) {
  await unfold(lesson);
  await lesson.locator('.title').click();
  const button = page.getByRole('button', { name: /^Watch/ });
  await button.waitFor();
  await checkPage('lesson');
  const here = page.locator('#lesson-list [aria-current]');
  const drawer = page.getByRole('button', { name: 'All lessons' });
  assert.notEqual(await here.isVisible(), await drawer.isVisible()); // beside the player, or in a drawer
  if (await drawer.isVisible()) {
    await drawer.click();
    await here.waitFor();
    await checkPage('lesson-drawer');
    await page.keyboard.press('Escape');
  }
  const address = page.url();
  await button.click();
  const player = page.frameLocator('iframe.player');
  await player.locator('body[data-state=plays]').waitFor();
  assert.equal(page.url(), address); // in the place of its poster
  await checkPage('lesson-playing');
  await player.getByText(/^(?!0:00 )\d+:\d\d /).waitFor(); // it began by itself
  await player.getByRole('slider').fill('120');
  await player.getByText(/^2:(?!0[0-2])/).waitFor(); // a position is stored only with played time
  const reported = page.waitForResponse((response) => response.url().endsWith('/watched') && /position=1[23]\d/.test(response.request().postData()));
  await player.getByRole('button', { name: 'Пауза' }).click();
  assert.equal((await reported).status(), 200);
  const source = await page.content();
  assert.ok(!source.includes('id_recovery') && !page.url().includes('play/'), 'the play link is in the page or its address');
  const link = new URL((await reported).url()).pathname.replace(/\/watched$/, '');
  await page.goto(`${site}${link}`); // as a page of its own it is rejected
  await page.getByRole('heading', { name: 'Request not allowed' }).waitFor();
  await page.goBack();
  await page.reload();
  await button.waitFor();
  await page.getByText(/^Resume from 2:[01]/).waitFor();

  // a link that was used tells so inside the frame, and the button there works
  await page.evaluate((src) => {
    const frame = document.createElement('iframe');
    frame.className = 'player';
    frame.title = 'used';
    frame.src = src;
    document.querySelector('form.player').replaceWith(frame);
  }, link);
  await player.getByText('This video link has expired').waitFor();
  await checkPage('lesson-used-link');
  await player.getByRole('button', { name: 'Watch' }).click();
  await player.locator('body[data-state=plays]').waitFor();
  await player.getByText(/^2:[01]/).waitFor(); // where it was left

  // and where the player takes seconds for percent
  await changeSandbox({ seek: 'seconds' });
  await page.reload();
  await button.click();
  await player.locator('body[data-seek=seconds]').waitFor();
  await player.getByText(/^2:[0-2]/).waitFor();
  await changeSandbox({ seek: 'percent' });

  // at its end the next lesson moves up to the player
  const isAboveTitle = () => document.querySelector('.up-next').offsetTop < document.querySelector('h1').offsetTop;
  assert.ok(!await page.evaluate(isAboveTitle));
  await player.getByRole('slider').press('End');
  await page.waitForFunction(isAboveTitle);
  await checkPage('lesson-ended');
}

// A locked lesson's page in the background while its video unlocks: it asks for updates as soon as it is visible again.
async function checkBackgroundTab(page, { course, user, later }) {
  await page.goto(`${site}/lessons/${later}?course=${course}`);
  await page.getByText('The video unlocks when you solve all tasks in').waitFor();
  // Returns how many requests the page made at that moment, so the test does not depend on timing.
  const hide = (hidden) => page.evaluate((is) => {
    const { fetch } = window;
    let requestCount = 0;
    window.fetch = (...text) => {
      requestCount += 1;
      return fetch(...text);
    };
    Object.defineProperty(document, 'hidden', { configurable: true, get: () => is });
    document.dispatchEvent(new Event('visibilitychange'));
    window.fetch = fetch;
    return requestCount;
  }, hidden);
  await hide(true);
  await passOnStepik({ course, user, lesson: later });
  const elsewhere = await page.context().newPage(); // a refresh is needed: no sweep runs here
  await elsewhere.addInitScript(() => { Storage.prototype.setItem = () => {}; }); // or that tab would use up the unlock animation, which plays once
  await elsewhere.goto(`${site}/dashboard`);
  await elsewhere.locator(`[data-lesson="${course}-${later}"][data-state="open"]`).waitFor({ state: 'attached' });
  await elsewhere.close();
  const button = page.getByRole('button', { name: /^Watch/ });
  assert.equal(await button.count(), 0, 'a page that nobody sees asks for something');
  const startedAt = Date.now();
  // The lock opens in 0.4 s, in which a busy machine may draw no frame. So the test holds its animations.
  await page.evaluate(() => {
    const held = new CSSStyleSheet();
    held.replaceSync('.unlock, .unlock * { animation-play-state: paused !important; }');
    document.adoptedStyleSheets = [held];
  });
  assert.ok(await hide(false) > 0, 'a page that is looked at again asks for nothing');
  await button.waitFor();
  const opens = () => page.evaluate(() => document.getAnimations().some((animation) => animation.animationName === 'shackle'));
  assert.ok(await opens(), 'no lock opens');
  assert.ok(!(await page.evaluate(() => localStorage.getItem('awaited'))).includes(`"${course}-${later}"`), 'it would open again');
  console.log(`looked at again, the video is there after ${Date.now() - startedAt} ms`);

  // A live update removes the elements that the server did not send, except for the animated lock.
  await page.evaluate(() => {
    const { fetch } = window;
    window.fetch = (path, options) => fetch(path, { ...options, headers: {} }); // without an ETag the server sends the whole part
    document.querySelector('.poster').append(Object.assign(document.createElement('span'), { id: 'outdated' }));
  });
  await hide(false);
  await page.locator('#outdated').waitFor({ state: 'detached' });
  assert.ok(await opens(), 'a live update stops the unlock animation');
  await page.evaluate(() => { document.adoptedStyleSheets = []; });
  await page.waitForFunction(() => !document.querySelector('.unlock') && document.getAnimations().length === 0); // it unfolds
}

async function profile(page, checkPage) {
  await page.getByRole('navigation', { name: 'Main navigation' }).getByRole('link', { name: 'Profile' }).click();
  await page.getByLabel('Time zone').selectOption('Europe/Kyiv');
  await page.getByRole('button', { name: 'Save' }).first().click();
  await page.getByText('Saved.').waitFor();
  assert.equal(await page.getByLabel('Time zone').inputValue(), 'Europe/Kyiv');
  await checkPage('profile');
  await page.getByLabel('Quiet hours from').fill('22:00');
  await page.locator('#notifications').getByRole('button', { name: 'Save' }).click();
  await page.locator('#notifications').getByRole('alert').waitFor();
  await page.waitForFunction(() => document.activeElement.id === 'quiet_from');
  await page.locator('#more > summary').click();
  await page.getByText('What will be deleted').click();
  await checkPage('profile-more');
  await page.goto(`${site}/dashboard`);
}

async function visitOnScreen(page, screen) {
  const student = students[screen];
  const checkPage = async (name) => {
    await assertAccessibleOn(screen, page, name);
    await page.screenshot({ path: `${images}/site-${screen}-${name}.png`, fullPage: true, scale: 'css' });
  };

  await page.goto(`${site}/`);
  await changeLanguage(page);
  await signIn(page, student, checkPage);

  // the lesson is locked, with its reason and what to do
  const lesson = lessonOf(page, student);
  assert.equal(await lesson.getAttribute('data-state'), 'locked');
  await unfold(lesson);
  await lesson.getByText('Solve all tasks to unlock the video: 0 of').waitFor();
  assert.ok((await lesson.getByRole('link', { name: 'Solve on Stepik' }).getAttribute('href')).startsWith(`${sandbox}/lesson/`));
  await page.locator('.card').getByRole('link', { name: 'Solve on Stepik' }).waitFor();
  await checkPage('dashboard');

  // its own page says the same
  await lesson.getByRole('link', { name: 'Lesson details' }).click();
  await page.getByText('The video unlocks when you solve all tasks in').waitFor();
  assert.equal(await page.getByRole('button', { name: /^Watch/ }).count(), 0);
  await checkPage('lesson-locked');
  await page.goto(`${site}/dashboard`);

  // a module that the reader opens stays open while the page moves by itself
  const folded = page.locator('.plan .fold:not([open])').last();
  const opened = await folded.getAttribute('id');
  await unfold(page.locator(`#${opened} > ol`));

  // passed, and open on the page without anybody touching it: neither focus nor scroll moves
  const title = lesson.locator('.title');
  await lesson.locator('.line').focus();
  const place = () => page.evaluate(() => ({ focus: document.activeElement.id, scroll: window.scrollY,
    top: document.activeElement.getBoundingClientRect().top }));
  const before = await place();
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.evaluate(() => { // a page with a frozen clock never polls, so only its event stream can update it
    const [now, at] = [Date.now, Date.now()];
    Date.now = () => at;
    window.startClock = () => { Date.now = now; };
  });
  await passOnStepik(student);
  await page.locator(`[data-lesson="${student.course}-${student.lesson}"][data-state="open"]`).waitFor();
  console.log(`${screen}: open on the page at ${Date.now()}`);
  await page.evaluate(() => window.startClock());
  assert.equal(await page.evaluate(() => document.getAnimations().length), 0);
  const after = await place();
  assert.equal(after.focus, before.focus);
  assert.ok(after.scroll === before.scroll || Math.abs(after.top - before.top) < 50, 'the page scrolled'); // but for a line that came or went above
  assert.equal(await page.title(), `▶ ${await title.textContent()}`);
  await page.locator('.card').getByRole('button', { name: `Watch: ${await title.textContent()}` }).waitFor(); // in place of "Solve on Stepik"
  await page.getByRole('status').getByText(': unlocked.').waitFor({ state: 'attached' }); // and said aloud
  assert.ok(await page.evaluate((id) => document.getElementById(id).open, opened), 'the module was folded again');
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await checkPage('dashboard-open');

  await checkBackgroundTab(page, student);
  await checkPage('lesson-opened');
  await page.goto(`${site}/dashboard`);

  // a course of 49 lessons, two of them passed, takes two screens of a phone
  await page.evaluate(() => sessionStorage.clear()); // what was opened above
  await page.reload();
  const height = await page.evaluate(() => document.scrollingElement.scrollHeight);
  console.log(`${screen}: the dashboard is ${height} px high`);
  assert.ok(screen !== 'phone' || height <= 2 * 844, `${height} px`);

  // the newest video plays at one tap
  await page.locator('.card').getByRole('button', { name: /^Watch/ }).click();
  await page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  await page.goto(`${site}/dashboard`);

  await watch(page, lesson, checkPage);
  await profile(page, checkPage);

  // the keyboard alone: the first stop leads past the header
  await page.goto(`${site}/dashboard`);
  await page.keyboard.press('Tab');
  assert.equal(await page.evaluate(() => document.activeElement.className), 'skip');
  await page.keyboard.press('Enter');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'main');

  // At 200 % zoom nothing scrolls sideways.
  await page.setViewportSize({ width: screen === 'desk' ? 640 : 320, height: 600 });
  const wider = await page.evaluate(() => document.scrollingElement.scrollWidth - window.innerWidth);
  assert.ok(wider <= 0, `${wider} px wider than the screen`);

  await page.goto(`${site}/nowhere`);
  await page.getByRole('heading', { name: 'Page not found' }).waitFor();
  await checkPage('not-found');

  await page.goto(`${site}/profile`);
  await page.getByRole('main').getByRole('button', { name: 'Sign out' }).click();
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  await page.goto(`${site}/dashboard`);
  assert.match(page.url(), /\/login\?next=%2Fdashboard$/);
}

async function visitAsNewUser(browser) {
  // From the sign-in page to the playing video: two taps on our pages, and one at Stepik.
  const phone = await (await browser.newContext({ ...screens.phone, locale: 'en-GB' })).newPage();
  phone.setDefaultTimeout(120_000);
  const newcomer = students.newcomer;
  await passOnStepik(newcomer);
  await phone.goto(`${site}/login`);
  await phone.getByRole('link', { name: 'Sign in with Stepik' }).tap();
  await phone.locator(`button[name=allow][value="${newcomer.user}"]`).tap();
  await phone.locator('.card').getByRole('button', { name: /^Watch/ }).tap();
  await phone.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor();
  console.log('newcomer: the video plays after two taps');

  // The last lesson of the course is passed while the page is open.
  const { course, user, lesson, all } = newcomer;
  const rest = all.filter((other) => other !== lesson);
  const last = rest.pop();
  await callSandbox('POST', 'pass-many', { course, users: [user], lessons: rest });
  await phone.goto(`${site}/dashboard`);
  await phone.getByRole('progressbar', { name: `Passed ${rest.length + 1} of ${all.length} lessons` }).waitFor();
  await showsBriefly(phone.locator('#announcer[role=status]'), 'Course completed!', () => passOnStepik({ course, user, lesson: last }));
  await phone.locator('.finished').getByText('Course completed!').waitFor();
  await phone.locator('.card').getByRole('button', { name: /^Watch/ }).waitFor(); // what is left to see
  await assertAccessible(phone, 'a finished course');
  await phone.screenshot({ path: `${images}/site-phone-finished.png`, scale: 'css' });
  await phone.getByRole('link', { name: 'View your results' }).tap();
  await phone.getByRole('link', { name: 'Share' }).waitFor();
  await assertAccessible(phone, 'the page of a finished course');
  await phone.screenshot({ path: `${images}/site-phone-result.png`, fullPage: true, scale: 'css' });
  await phone.close();
}

async function visitWithoutScripts(browser) {
  // Without scripts: the same way, and a reload shows what has moved.
  const context = await browser.newContext({ javaScriptEnabled: false, locale: 'en-GB' });
  const page = await context.newPage();
  const student = students['script-less'];
  await signIn(page, student, async () => {});
  await passOnStepik(student);
  await page.getByRole('button', { name: 'Refresh progress' }).click();
  const open = page.locator(`[data-lesson="${student.course}-${student.lesson}"][data-state="open"]`);
  for (let reloads = 0; (await open.count()) === 0; reloads += 1) {
    assert.ok(reloads < 200, 'not open after 200 reloads');
    await page.reload();
  }
  console.log('script-less: open after a reload');
  await unfold(open);
  await open.locator('.title').click();
  await page.getByRole('button', { name: /^Watch/ }).click();
  await page.frameLocator('iframe.player').getByText('Смотреть').waitFor();
  console.log('script-less: the video is in its frame');
}

// Only the students that the test names make their visits.
if (students.desk) {
  await onEachScreen(site, visitOnScreen, [/the server responded with a status of (403|404|410|422)/], // what is rejected on purpose
    [sandbox]); // Boomstream's player, in its frame
}
for (const [name, visit] of [['newcomer', visitAsNewUser], ['script-less', visitWithoutScripts]]) {
  if (!students[name]) continue;
  const browser = await launch();
  await visit(browser).finally(() => browser.close());
}
