// demo_tour.mjs ENGINE LINKS SIMULATOR PICTURES: takes one engine through a fresh English deploy/demo. It follows the first day
// of docs/development/demo.md up to a video in full screen, buys a course, and watches the webinar.
import { mkdir } from 'node:fs/promises';
import { signInLink } from './demo_pages.mjs';
import { assertFullscreen, assertPlays, onDevice, until } from './engines.mjs';

const [engine, links, sandbox, images] = process.argv.slice(2);
const site = (await signInLink(links, 'author')).origin;
const COURSE = 300001;
const SOLD_COURSE = 247644;
await mkdir(images, { recursive: true });

async function signIn(page, name) {
  await page.goto(`${links}/${name}`);
  await page.click('main button', 'Sign in');
  await page.waitFor('nav.bar');
}

async function connectCourse(page) {
  await signIn(page, 'author');
  await page.click('a', 'Connect this course');
  const keys = { client_id: 'sandbox-client', client_secret: 'sandbox-secret', api_key: 'my-boomstream-key' };
  for (const [field, value] of Object.entries(keys)) await page.type(`#${field}`, value);
  await page.click('button', 'Verify and save');
  await page.click('a', 'Select videos');
  await page.click('button', 'Preview changes');
  await page.waitFor('main', '4 videos will be added');
  await page.click('main button', 'Save');
  await page.waitFor('main', 'Videos saved.');

  await page.goto(`${site}/admin/problems`);
  await page.waitFor('main', 'Playback is not confirmed');
  await page.goto(`${site}/admin/courses/${COURSE}/preview`);
  await page.click('main form[action$=preview] button', 'Preview');
  await assertPlays(page.frame('iframe.player'));
  await page.waitFor('[data-confirmed]');
}

async function inviteAssistant(page) {
  await page.goto(`${site}/admin/courses/${COURSE}/team`);
  if (await page.evaluate(() => document.querySelector('main details:not([open]) form') !== null)) await page.click('summary', 'Invite team member');
  await page.click('button', 'Create link');
  await page.waitFor('main', 'Send this link to one person');
}

async function passAndWatch(page) {
  await page.goto(`${site}/login`);
  await page.click('a', 'Sign in with Stepik');
  await page.click('button[name=allow]', 'boris@example.org');
  await page.waitFor('nav.bar');
  const lesson = await until('Boris has his course', async () => {
    await page.goto(`${site}/dashboard`);
    return page.evaluate(() => [...document.querySelectorAll('[data-lesson]')].find((row) => row.textContent.includes('A calculator'))?.dataset.lesson.split('-')[1]);
  });
  const [{ user }] = (await (await fetch(`${sandbox}/control/students?course=${COURSE}`)).json()).students;
  await fetch(`${sandbox}/control/pass`, { method: 'POST', body: JSON.stringify({ course: COURSE, user, lesson: Number(lesson) }) });
  await page.goto(`${site}/lessons/${lesson}`);
  await page.click('form.player button');
  await assertPlays(page.frame('iframe.player'));
  await assertFullscreen(page.frame('iframe.player'), () => page.screenshot(`${images}/demo-${engine}-fullscreen.png`));
}

async function buyAndWatch(page) {
  await signIn(page, 'student');
  await page.goto(`${site}/dashboard?course=${SOLD_COURSE}`);
  const locked = await page.waitUntil((course) => document.querySelector(`[data-lesson^="${course}-"]:not([data-state=open])`)?.dataset.lesson.split('-')[1], SOLD_COURSE);
  await page.goto(`${site}/shop`);
  await page.click('main a', 'Python from Scratch');
  await page.click('button.main[name=payment_method]');
  await page.click('#pay');
  await page.click('main a', 'Go to videos'); // she has begun the course, so its first video is not offered again
  await page.waitFor('[data-lesson]');
  await page.goto(`${site}/lessons/${locked}`);
  await page.click('form.player button');
  await assertPlays(page.frame('iframe.player'));
  await page.screenshot(`${images}/demo-${engine}-bought.png`);

  await signIn(page, 'student/live');
  await page.waitFor('.live-player > video[controls]'); // it is hidden until it plays, or the browser refuses that
  const streamState = () => page.evaluate(() => {
    const { currentTime, paused } = document.querySelector('.live-player > video');
    return { currentTime, paused };
  });
  const from = (await streamState()).currentTime;
  await until('the stream moves', async () => {
    const { currentTime, paused } = await streamState();
    if (paused) { // WebKitGTK loses `muted` after half a second, and then stops what it has started by itself
      console.log(`${engine} needs a press to play the stream`);
      await page.click('.live-player > video');
    }
    return !paused && currentTime > from + 2;
  });
  await page.screenshot(`${images}/demo-${engine}-live.png`);
}

await onDevice(engine, async (page) => {
  await connectCourse(page);
  await inviteAssistant(page);
});
await onDevice(engine, passAndWatch);
await onDevice(engine, buyAndWatch);
