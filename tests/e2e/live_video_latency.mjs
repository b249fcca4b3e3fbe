// The browser's part of the live video latency test. Prints its figures as JSON, in ms.
import assert from 'node:assert/strict';
import { inBrowser } from './visit_helpers.mjs';
import { scenario, asViewer, backstage, waitForPlayback, expectText, video } from './live_helpers.mjs';

const [site] = process.argv.slice(2);
const figures = {};

// Notes of each frame when it was shown, and how old its clock was then. The bars are those of stream_controller.py.
async function open(page) {
  await page.goto(site + scenario.path);
  await video(page).evaluate((v) => {
    const canvas = new OffscreenCanvas(32, 1).getContext('2d', { willReadFrequently: true });
    canvas.imageSmoothingEnabled = false;
    window.shown = [];
    v.crossOrigin = 'anonymous'; // else the frames of the browser's own player can't be read
    v.requestVideoFrameCallback(function note() {
      canvas.drawImage(v, 0, 0, 32, 1);
      const { data } = canvas.getImageData(0, 0, 32, 1);
      const clock = Array.from({ length: 32 }, (_, bit) => (data[4 * bit] > 128 ? 2 ** bit : 0)).reduce((a, b) => a + b);
      window.shown.push({ at: Date.now(), age: (Date.now() % 2 ** 32) - clock });
      v.requestVideoFrameCallback(note);
    });
  });
}

const framesSince = (page, since) => page.evaluate((t) => window.shown.filter(({ at }) => at >= t), since);
const percentile = (frames, p) => frames.map(({ age }) => age).sort((a, b) => a - b)[Math.floor(frames.length * p)];

async function during(page, ms, action = () => {}) {
  const startedAt = Date.now();
  await action();
  await page.waitForTimeout(ms);
  return { began: startedAt, frames: await framesSince(page, startedAt), ended: Date.now() };
}

function longestFrame({ began: startedAt, frames, ended }) {
  const times = [startedAt, ...frames.map(({ at }) => at), ended];
  return Math.max(...times.slice(1).map((at, i) => at - times[i]));
}

// A frame counts if it is less than 5 s old: what the player still had from before a break does not.
async function waitUntilPlaying(page, since) {
  const found = await page.waitForFunction((t) => window.shown.find(({ at, age }) => at > t && age < 5_000)?.at, since, { polling: 100 });
  return await found.jsonValue() - since;
}

async function waitUntilStalled(page, action, text) {
  const startedAt = Date.now();
  await action();
  await expectText(page, text);
  await page.waitForTimeout(500);
  return (await framesSince(page, startedAt)).at(-1).at - startedAt;
}

async function checkSeamlessRecovery(page) {
  const { frames } = await during(page, scenario.seconds * 1000);
  figures['glass to glass, p50'] = percentile(frames, 0.5);
  figures['glass to glass, p95'] = percentile(frames, 0.95);
  figures['longest frame while stage restarts'] = longestFrame(await during(page, 6_000, () => backstage('restart_stage')));
  const base = () => page.locator('[data-live]').getAttribute('data-base');
  const old = await base();
  const copied = Date.now();
  assert.equal((await fetch(`${old}index.m3u8`, { headers: { 'X-Forwarded-For': '203.0.113.9' } })).status, 403);
  figures['copied, until the copy is refused'] = Date.now() - copied;
  // The edge trusts X-Forwarded-For. The header is added behind the browser, which would ask the edge for permission
  // first.
  const change = () => page.route('**/media/**', (route) => route.continue({ headers: { ...route.request().headers(), 'X-Forwarded-For': '198.51.100.7' } }));
  figures['longest frame while the address changes'] = longestFrame(await during(page, 5_000, change));
  assert.notEqual(await base(), old);
  await page.unroute('**/media/**');
}

async function checkInterruptions(page) {
  await backstage('kill_encoder');
  await Promise.all([expectText(page, 'Скоро вернёмся'), page.waitForTimeout(10_000)]);
  figures['encoder back, until the picture moves'] = await waitUntilPlaying(page, await backstage('start_encoder'));
  figures['glass to glass after that, p50'] = percentile((await during(page, 4_000)).frames, 0.5);

  await page.context().setOffline(true);
  await expectText(page, 'Нет интернета');
  await page.context().setOffline(false);
  figures['network back, until the picture moves'] = await waitUntilPlaying(page, Date.now());

  await backstage('kill_edge');
  await expectText(page, 'Подключаемся');
  figures['edge back, until the picture moves'] = await waitUntilPlaying(page, await backstage('start_edge'));
}

async function pause(page) {
  await waitForPlayback(page);
  await video(page).evaluate((v) => v.pause());
  await page.waitForTimeout(1_000);
  await assert.rejects(page.waitForRequest(/\.(m3u8|ts)$/, { timeout: 4_000 }), /Timeout/, 'a paused player loads nothing');
  const startedAt = Date.now();
  await video(page).evaluate((v) => { v.play().catch(() => {}); });
  figures['pause ended, until the picture is live'] = await waitUntilPlaying(page, startedAt);
}

await inBrowser('live-picture', async ({ signedIn }) => {
  const [desk, iphone] = [asViewer(await signedIn('desk', scenario.links[0])), asViewer(await signedIn('phone', scenario.links[1]))];
  await open(desk);
  figures['first start, until the picture moves'] = await waitUntilPlaying(desk, await backstage('start_encoder'));
  await checkSeamlessRecovery(desk);
  await checkInterruptions(desk);
  await pause(desk);

  await iphone.addInitScript(() => { delete window.MediaSource; }); // Chromium's own HLS substitutes for Safari's
  await open(iphone);
  figures['taken over, until the picture stands'] = await waitUntilStalled(desk, () => iphone.getByRole('button', { name: 'Смотреть здесь' }).click(), 'Вы продолжили');
  await waitForPlayback(iphone);
  assert.match(await video(iphone).getAttribute('src'), /index\.m3u8$/);
  figures["glass to glass in the browser's own player, p50"] = percentile((await during(iphone, 2_000)).frames, 0.5);
  await desk.getByRole('button', { name: 'Смотреть здесь' }).click();
  await expectText(iphone, 'Вы продолжили');
  await waitForPlayback(desk);
  figures['returned, until the picture stands'] = await waitUntilStalled(desk, () => backstage('refund'), 'Билет возвращён');
}, { isTimed: true });
console.log(JSON.stringify(figures));
