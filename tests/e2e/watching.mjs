// watching.mjs ENGINE PICTURES FACTS: the browser's part of test_watching.py, in Chromium, Firefox or WebKit. Prints what
// the engine has shown, as JSON.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertFullscreen, assertPlays, onDevice, positionOf, until } from './engines.mjs';

const [engine, images, facts] = process.argv.slice(2);
const { site, sandbox, links, course, lesson, user, telegramId, blocksCookies } = JSON.parse(facts);
const RESUME_AT = 60; // seconds
const seen = {};
await mkdir(images, { recursive: true });

async function openLesson(page, link) {
  await page.goto(site + link);
  await page.click('main button');
  await page.waitFor('nav.bar');
  await page.goto(`${site}/lessons/${lesson}`);
}

// Runs in the player's frame. Null: this engine does not have the feature, or does not tell.
async function readPermissions() {
  const keySystem = [{ initDataTypes: ['cenc'], videoCapabilities: [{ contentType: 'video/mp4; codecs="avc1.4d401e"' }] }];
  const drm = await navigator.requestMediaKeySystemAccess?.('org.w3.clearkey', keySystem).then(() => 'allowed', (error) => error.name);
  return {
    fullscreen: document.fullscreenEnabled,
    pictureInPicture: document.pictureInPictureEnabled ?? null,
    drm: drm === undefined || drm === 'NotSupportedError' ? null : drm === 'allowed',
    autoplay: document.featurePolicy?.allowsFeature('autoplay') ?? null,
  };
}

async function watchAfterPassing(page) {
  await openLesson(page, links[0]);
  await page.waitFor('#why-locked');
  await fetch(`${sandbox}/control/pass`, { method: 'POST', body: JSON.stringify({ course, user, lesson }) });
  await page.click('form.player button');
  const player = page.frame('iframe.player');
  if (blocksCookies) {
    await player.waitFor('body[data-state=no_cookie]');
    await page.click('.playback-help [data-window]');
    await page.driver.switchToNewestWindow();
    seen.needsPress = await assertPlays(page);
    return;
  }
  seen.needsPress = await assertPlays(player);
  assert.notEqual(await player.evaluate(() => window.location.hostname), new URL(site).hostname, 'the player is no third party');
  Object.assign(seen, await player.evaluate(readPermissions));
  await assertFullscreen(player, () => page.screenshot(`${images}/watching-${engine}-fullscreen.png`));

  await player.evaluate((position) => { document.querySelector('video').currentTime = position; }, RESUME_AT);
  await until('it plays on', async () => await positionOf(player) > RESUME_AT + 3.5);
  await player.click('#play');
  await page.waitUntil(async () => (await (await fetch(window.location.href)).text()).includes('Resume from 1:'));
  await page.screenshot(`${images}/watching-${engine}.png`);
}

async function resume(page) {
  await openLesson(page, links[1]);
  await page.click('form.player button', 'Resume from 1:');
  const player = page.frame('iframe.player');
  await assertPlays(player);
  await until('it resumes', async () => await positionOf(player) > RESUME_AT, 30_000);
  await assertPlays(player);
}

// Telegram hands the Mini App's link to a browser that has shown no page of ours, and so has no referrer.
async function openLinkOfMiniApp(page) {
  const post = async (url, body, headers) => (await fetch(url, { method: 'POST', body, headers })).json();
  const launch = await post(`${sandbox}/control/telegram/init-data`, JSON.stringify({ user: telegramId }));
  const { token } = await post(`${site}/app/session`, new URLSearchParams({ init_data: launch.init_data }));
  const fields = new URLSearchParams({ csrf: '', course, part: 1, window: 1 });
  await page.goto(site + (await post(`${site}/app/lessons/${lesson}/watch`, fields, { Authorization: `Bearer ${token}` })).url);
  await assertPlays(page);
}

await onDevice(engine, watchAfterPassing, { blocksCookies });
await onDevice(engine, blocksCookies ? openLinkOfMiniApp : resume, { blocksCookies });
console.log(JSON.stringify(seen));
