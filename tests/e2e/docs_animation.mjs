// docs_animation.mjs LINKS SIMULATOR: records docs/screenshots/en/unlock.gif from an English deploy/demo, in which Ann passes her
// next lesson. The arguments are origins that the demo prints, usually http://127.0.0.1:8070 and http://127.0.0.1:8090.
// Three real pages are captured before and after the pass, and then her video as it plays. The pauses are fixed, so a busy machine gives the same result.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { launch } from './browser.mjs';
import { openAs, waitForPictures } from './demo_pages.mjs';

const ANN = 900000201;
const ANN_IN_TELEGRAM = 6900000201;
const SCREEN = { width: 360, height: 500 };
const FRAMES_PER_SECOND = 10;
const OUTPUT = fileURLToPath(new URL('../../docs/screenshots/en/unlock.gif', import.meta.url));

const [links, sandbox] = process.argv.slice(2);
assert.ok(sandbox, 'usage: docs_animation.mjs LINKS SIMULATOR');

async function control(path, body) {
  const response = await fetch(`${sandbox}/control/${path}`, body && { method: 'POST', body: JSON.stringify(body) });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.json();
}

// A style sheet that gives other pages the site's font.
async function fontOf(site) {
  await waitForPictures(site);
  const url = await site.evaluate(() => performance.getEntriesByType('resource').find((file) => /latin.*woff2/.test(file.name)).name);
  const font = Buffer.from(await (await fetch(url)).arrayBuffer()).toString('base64');
  return `@font-face { font-family: Inter; font-weight: 100 900; src: url(data:font/woff2;base64,${font}) } html { font-family: Inter }`;
}

async function capture(page) {
  await waitForPictures(page);
  return `data:image/png;base64,${(await page.screenshot()).toString('base64')}`;
}

// Plays the video, and then captures it frame by frame, so that a busy machine leaves no gaps.
async function capturePlayback(site) {
  await site.locator('form.poster button').click();
  const video = site.frameLocator('iframe.player').locator('video');
  await video.evaluate((element) => new Promise((moved) => { element.addEventListener('timeupdate', () => element.currentTime > 0.3 && moved()); }));
  await video.evaluate((element) => { element.playbackRate = 0; });
  const frames = [];
  for (let frame = 0; frame < 5 * FRAMES_PER_SECOND; frame += 1) {
    await video.evaluate((element, time) => new Promise((shown) => {
      element.requestVideoFrameCallback(shown);
      element.currentTime = time;
    }), 0.5 + (3 * frame) / FRAMES_PER_SECOND);
    frames.push(await capture(site));
  }
  return frames;
}

// Returns the three screens before and after the pass, the site while the video plays, and the position of the button that
// passes the lesson.
async function passNextLesson(browser) {
  const { lesson } = (await control(`students/${ANN}`)).lessons.find(({ passed, total }) => passed < total);
  const site = await openAs(browser, links, 'student', { viewport: SCREEN, deviceScaleFactor: 1.5, locale: 'en', bypassCSP: true });
  await site.goto(`/lessons/${lesson}`);
  await site.addStyleTag({ content: '.bar, .quiet-row { display: none !important }' });
  const title = await site.locator('h1').innerText();
  const font = await fontOf(site);

  async function openSimulator(path, style) {
    const page = await site.context().newPage();
    await page.goto(sandbox + path);
    await page.addStyleTag({ content: `${font} .bar, .tabs, #who, #message, #block, #bot-state { display: none !important } ${style}` });
    return page;
  }

  const stepik = await openSimulator('/', `body { padding: 0 } .card { border: 0 } html { background: white }
    .lock, [aria-expanded] { display: none } #lessons-title::after { content: " on Stepik (simulated)" }`);
  const button = stepik.locator(`[data-focus=l${lesson}]`);
  await button.evaluate((node) => document.querySelectorAll('.module').forEach((module) => { module.open = module.contains(node); }));
  await control('telegram/send', { user: ANN_IN_TELEGRAM, text: '/start' });
  const telegram = await openSimulator('/phone', '.phone { height: 100vh; border: 0 } :root { --ground: #dbe7ff; --accent: #2563d9 }');
  await telegram.locator('.said:not(.mine):last-child').waitFor();
  const earlier = await telegram.locator('#messages > *').count();
  await telegram.addStyleTag({ content: `#messages > :nth-child(-n + ${earlier}) { display: none } .said { margin-top: auto }` });

  const captureAll = () => Promise.all([stepik, site, telegram].map(capture));
  const before = await captureAll();
  const box = await button.boundingBox();
  await button.click();
  await site.locator('form.poster').waitFor();
  await telegram.locator('.said:visible', { hasText: title }).waitFor({ timeout: 120_000 });
  return { font, before, after: await captureAll(), playing: await capturePlayback(site), tap: { x: box.x + box.width / 2, y: box.y + box.height / 2 } };
}

async function renderFrames(browser, { font, before, after, playing, tap }) {
  const stage = await browser.newPage({ viewport: { width: 1200, height: 620 }, deviceScaleFactor: 1.5 });
  await stage.setContent(readFileSync(new URL('docs_animation.html', import.meta.url), 'utf8'));
  await stage.addStyleTag({ content: font });
  const frames = [];

  // `done` screens show the result. `away` is the finger's distance from the button, and null hides it.
  async function show(seconds, done, away = null, size = 1) {
    await stage.evaluate((state) => {
      document.querySelectorAll('figure').forEach((figure, index) => {
        figure.querySelector('img').src = state.screens[index];
        figure.classList.toggle('done', index < state.done);
      });
      document.getElementById('finger').style = state.finger;
    }, {
      done,
      screens: [...after.slice(0, done), ...before.slice(done)],
      finger: away === null ? 'display: none' : `left: ${tap.x - away}px; top: ${tap.y + away}px; scale: ${size}`,
    });
    await waitForPictures(stage);
    frames.push(...Array(Math.round(seconds * FRAMES_PER_SECOND)).fill(await stage.screenshot()));
  }

  await show(0.5, 3); // readers who have turned animations off see only the first frame
  await show(1, 0);
  for (const away of [110, 70, 40, 18, 6]) await show(0.1, 0, away);
  await show(0.3, 0, 0);
  await show(0.2, 0, 0, 0.7);
  await show(1.2, 1);
  await show(1.2, 2);
  await show(1.2, 3);
  for (after[1] of playing) await show(0.1, 3);
  await show(0.5, 3);
  return frames;
}

const browser = await launch();
try {
  const frames = await renderFrames(browser, await passNextLesson(browser));
  const palette = 'split[a][b];[a]palettegen=stats_mode=diff[p];[b][p]paletteuse=dither=none:diff_mode=rectangle';
  execFileSync('ffmpeg', ['-v', 'error', '-y', '-framerate', FRAMES_PER_SECOND, '-i', '-', '-vf', palette, OUTPUT], { input: Buffer.concat(frames) });
  console.log(OUTPUT);
} finally {
  await browser.close();
}
