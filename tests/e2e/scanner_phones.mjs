// Check-in scanner phones, for tests/e2e/shows_check_in.mjs and the long test: a network that can be cut, and a camera
// that films tickets.
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { createRequire } from 'node:module';
import { flags, screens } from './browser.mjs';

export const jsQR = await readFile(createRequire(import.meta.url).resolve('jsqr'), 'utf8');

// Call before the browser starts. Chromium reads `file` when a page asks for the camera, and plays it in a loop.
export function useCamera(file) {
  flags.push('--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream', `--use-file-for-fake-video-capture=${file}`);
}

// A proxy, so that the service worker loses the network, too. `cuts` and `holds` match the requests that fail or hang.
async function networkTo(site) {
  const network = { cuts: null, holds: null };
  const server = createServer((incoming, response) => {
    if (network.cuts?.test(incoming.url)) return incoming.socket.destroy();
    if (network.holds?.test(incoming.url)) return undefined;
    return incoming.pipe(request(site + incoming.url, { method: incoming.method, headers: incoming.headers },
      (upstream) => upstream.pipe(response.writeHead(upstream.statusCode, upstream.headers))).on('error', () => incoming.socket.destroy()));
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening).unref());
  return Object.assign(network, { origin: `http://127.0.0.1:${server.address().port}`, drop: () => server.closeAllConnections() });
}

// The page notes each verdict in `verdicts`, with the time of the frame that shows it, and counts its `tones`.
function recordVerdicts() {
  Object.assign(window, { verdicts: [], tones: 0 });
  const { start } = OscillatorNode.prototype;
  OscillatorNode.prototype.start = function counted(at) { window.tones += 1; start.call(this, at); };
  addEventListener('submit', () => { window.typedAt = performance.now(); }, true);
  addEventListener('DOMContentLoaded', () => {
    const box = document.getElementById('verdict');
    if (box) new MutationObserver(() => {
      const seen = { verdict: box.dataset.verdict, text: box.innerText.replace(/\s+/g, ' '), colour: getComputedStyle(box).backgroundColor,
        fills: box.offsetWidth >= innerWidth && box.offsetHeight >= innerHeight };
      requestAnimationFrame(() => window.verdicts.push({ ...seen, at: performance.now(), typedAt: window.typedAt }));
    }).observe(box, { attributeFilter: ['data-verdict'] });
  });
}

// Opens the scanner's `path` on a phone without an account, and waits until it is ready. `prepare` runs in each of its
// pages.
export async function openScanner(browser, site, path, prepare = () => {}) {
  const network = await networkTo(site);
  const page = await (await browser.newContext({ ...screens.phone, deviceScaleFactor: 1, locale: 'ru-RU' })).newPage();
  const errors = [];
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (e) => errors.push(e.message));
  page.on('console', (m) => m.type() === 'error' && !m.text().startsWith('Failed to load resource') && errors.push(m.text()));
  page.on('request', (r) => r.url().startsWith(network.origin) || errors.push(`asked elsewhere: ${r.url()}`));
  await page.addInitScript(recordVerdicts);
  await page.addInitScript(prepare);
  await page.goto(network.origin + path);
  await page.locator('#ready').waitFor();
  const nthVerdict = async (ordinal) => {
    await page.waitForFunction((n) => window.verdicts[n], ordinal);
    return page.evaluate((n) => window.verdicts[n], ordinal);
  };
  return Object.assign(page, {
    screen: 'phone', network, errors, nthVerdict,
    async scan(text) {
      const before = await page.evaluate(() => window.verdicts.length);
      await page.locator('#code').fill(text);
      await page.keyboard.press('Enter');
      return { ...await nthVerdict(before), ordinal: before };
    },
    async reopen() {
      await page.reload();
      await page.locator('#ready').waitFor();
    },
    async reconnect() {
      Object.assign(network, { cuts: null, holds: null }).drop();
      await page.evaluate(() => dispatchEvent(new Event('online')));
      await page.locator('#waiting').waitFor({ state: 'hidden' });
    },
  });
}

// Runs in a page. Draws the QR code of a printed page as a camera of 1280 × 720 sees it; the top left corner has the grey `mark`.
async function drawScene({ png, look: appearance, seed, mark }) {
  const paper = await createImageBitmap(await (await fetch(`data:image/png;base64,${png}`)).blob());
  const context = (width, height) => Object.assign(document.createElement('canvas'), { width, height }).getContext('2d', { willReadFrequently: true });
  const { width, height } = paper;
  const flat = context(width, height);
  flat.drawImage(paper, 0, 0);
  const { data: ink } = flat.getImageData(0, 0, width, height);
  const { topLeftCorner: from, bottomRightCorner: to } = window.jsQR(ink, width, height).location;
  const random = () => { seed = (seed * 48271) % 2147483647; return seed / 2147483647; };
  const { side, turn, tilt, blur, noise, moire, dark, light } = appearance;
  const [cos, sin] = [Math.cos(turn), Math.sin(turn)];
  const sharp = context(1280, 720);
  const frame = sharp.createImageData(1280, 720);
  const pixels = new Uint32Array(frame.data.buffer);
  const opaque = (grey) => 0xff000000 | 0x010101 * Math.max(0, Math.min(255, Math.round(grey)));
  for (let i = 0; i < 1280 * 720; i++) {
    const [x, y] = [(i % 1280 - 640) / side, (Math.floor(i / 1280) - 360) / side];
    const scale = (to.x - from.x) / (1 + tilt * (x + y / 2));
    const [u, v] = [Math.floor((from.x + to.x) / 2 + (x * cos - y * sin) * scale), Math.floor((from.y + to.y) / 2 + (x * sin + y * cos) * scale)];
    const white = u >= 0 && v >= 0 && u < width && v < height ? ink[4 * (v * width + u) + 1] / 255 : 0.3;
    const grey = dark + (light - dark) * white * (1 - moire * (1 + Math.sin(90 * x + 35 * y + 40 * x * y)) / 2);
    pixels[i] = opaque(grey);
  }
  sharp.putImageData(frame, 0, 0);
  const seen = context(1280, 720);
  seen.filter = `blur(${blur}px)`;
  seen.drawImage(sharp.canvas, 0, 0);
  const { data: soft } = seen.getImageData(0, 0, 1280, 720);
  for (let i = 0; i < pixels.length; i++) pixels[i] = opaque(soft[4 * i] + (random() - 0.5) * 2 * noise);
  seen.putImageData(frame, 0, 0);
  Object.assign(seen, { filter: 'none', fillStyle: `rgb(${mark} ${mark} ${mark})` }).fillRect(0, 0, 64, 64);
  return seen.canvas.toDataURL('image/jpeg', 0.7).split(',')[1];
}

// `poses` is the number of positions between which the holder's hand trembles. Codes are random, and the moiré makes
// about 3 % of them unreadable in any one position, so a frozen image would never be read.
const printed = { side: 300, turn: 0.05, tilt: 0, blur: 0.6, noise: 4, moire: 0, dark: 25, light: 235, poses: 1 };
export const looks = {
  printed,
  blurred: { ...printed, turn: 0.2, blur: 3, noise: 10, poses: 2 },
  photographed: { ...printed, side: 330, turn: 0.45, tilt: 0.16, blur: 1, noise: 22, moire: 0.25, dark: 55, light: 205, poses: 6 },
};

// Writes a film that shows each of `scenes`, { png: a printed page's file, look }, for 1.2 s. The marks are black and white in turn.
// Returns the first frame of each scene as JPEG in base64.
export async function makeCameraVideo(browser, file, scenes) {
  const page = await browser.newPage();
  await page.evaluate(jsQR);
  const frames = [];
  for (const [ordinal, { png, look: appearance }] of scenes.entries()) {
    const scene = { png: await readFile(png, 'base64'), mark: ordinal % 2 * 255 };
    const poses = [];
    for (let pose = 0; pose < appearance.poses; pose++) {
      const moved = { ...appearance, turn: appearance.turn + 0.02 * pose, side: appearance.side + 2 * pose };
      poses.push(await page.evaluate(drawScene, { ...scene, look: moved, seed: ordinal + 1 + 7 * pose }));
    }
    frames.push(Array.from({ length: 36 }, (_, frame) => poses[frame % poses.length]));
  }
  await page.close();
  await writeFile(file, Buffer.concat(frames.flat().map((frame) => Buffer.from(frame, 'base64'))));
  return frames.map(([first]) => first);
}
