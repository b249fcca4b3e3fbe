// An author rejects the camera, allows it, goes live from the preview, loses a response, reloads the page, and stops.
// Without https the page says why.
import assert from 'node:assert/strict';
import { flags } from './browser.mjs';
import { inBrowser } from './visit_helpers.mjs';

const params = JSON.parse(process.argv[4]);
flags.push('--use-fake-device-for-media-stream', '--deny-permission-prompts');

// A small video, a list of the sent chunks, and a network that once drops the response to each take's second chunk.
function trackChunks() {
  const { getUserMedia } = MediaDevices.prototype;
  MediaDevices.prototype.getUserMedia = function small(wanted) {
    return getUserMedia.call(this, { ...wanted, video: { width: 320, height: 180, frameRate: 10 } });
  };
  const send = window.fetch;
  window.sent = [];
  window.fetch = async (url, options) => {
    const response = await send(url, options);
    if (!String(url).endsWith('/browser-stream')) return response;
    const chunk = { browser_stream_id: options.body.get('browser_stream_id'), take: Number(options.body.get('take')), number: Number(options.body.get('chunk')) };
    const isRepeated = window.sent.some((p) => p.take === chunk.take && p.number === chunk.number);
    window.sent.push({ ...chunk, isRepeated });
    if (chunk.number === 1 && !isRepeated) throw new TypeError('the network has changed');
    return response;
  };
}

await inBrowser('film', async ({ signedIn, checkPage }) => {
  const page = await signedIn('desk', params.link);
  await page.addInitScript(trackChunks);
  await page.goto(new URL(params.path, page.url()).href);
  await page.locator('a[href$="/live/browser-stream"]').first().click();
  await page.locator('[data-for=denied]').waitFor();
  assert.ok(await page.locator('#film-button').isDisabled());

  await page.context().grantPermissions(['camera', 'microphone']);
  await page.locator('#film-again').click();
  await page.waitForFunction(() => document.getElementById('film-level').value > 0.2);
  assert.deepEqual(await page.evaluate(() => window.sent), [], 'the sound check sends nothing');
  await page.locator('#film-button').click();
  await page.locator('#film [data-for=rehearsal]').waitFor();
  await page.getByRole('button', { name: 'Выйти в эфир' }).click();
  await page.locator('#film [data-for=live]').waitFor();
  await page.waitForFunction(() => window.sent.some((chunk) => chunk.isRepeated));
  await checkPage(page, 'live');

  const before = await page.evaluate(() => window.sent.at(-1));
  const warnings = [];
  page.on('dialog', (dialog) => warnings.push(dialog.type()) && dialog.accept());
  await page.reload();
  await page.locator('#film [data-for=live]').waitFor();
  const after = await page.evaluate(() => window.sent[0]);
  assert.deepEqual(warnings, ['beforeunload']);
  assert.ok(after.browser_stream_id === before.browser_stream_id && after.take > before.take && after.number === 0, JSON.stringify([before, after]));

  await page.locator('#film-button').click();
  await page.locator('#film [data-for=stopped]').waitFor();

  await page.addInitScript(() => Object.defineProperty(window, 'isSecureContext', { value: false }));
  await page.reload();
  await page.locator('[data-for=insecure]').waitFor();
});
