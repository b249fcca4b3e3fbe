// Debian's Chromium, Firefox and WebKit behind one small interface. Playwright cannot drive the last two, so Puppeteer
// drives Chromium and Firefox, and WebDriver drives WebKit. Each keeps the autoplay policy that it has for a person.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { flags } from './browser.mjs';

const TIMEOUT_MS = 90_000;

// Polls `probe` until it returns something. A page that is loading may make it throw meanwhile.
export async function until(description, probe, timeout = TIMEOUT_MS) {
  let last;
  for (const end = Date.now() + timeout; Date.now() < end; await delay(100)) {
    last = await probe().catch((error) => error);
    if (last && !(last instanceof Error)) return last;
  }
  throw new Error(`timed out waiting for: ${description}; last result: ${last}`);
}

// A driver has goto(url), switchToNewestWindow(), screenshot() and close(). Its evaluate(frames, fn, args), click(frames,
// selector) and type(frames, selector, text) act within `frames`, the selectors of nested frames.
async function puppeteerDriver(options) {
  const browser = await (await import('puppeteer-core')).launch({ defaultViewport: { width: 1100, height: 760 }, ...options });
  let page = await browser.newPage(); // Firefox gives full screen only to the tab that has the focus
  const known = await browser.pages();
  const frameOf = (selectors) => selectors.reduce(async (outer, selector) => (await (await outer).$(selector)).contentFrame(), page.mainFrame());
  return {
    // Puppeteer can miss Firefox's event for a page that has loaded. Each next step waits for what it needs anyway.
    goto: (url) => page.goto(url, { waitUntil: 'domcontentloaded' }).catch((error) => { if (error.name !== 'TimeoutError') throw error; }),
    evaluate: async (frames, fn, args) => (await frameOf(frames)).evaluate(fn, ...args),
    click: async (frames, selector) => (await frameOf(frames)).click(selector),
    type: async (frames, selector, text) => (await frameOf(frames)).type(selector, text),
    async switchToNewestWindow() { page = await until('a new window', async () => (await browser.pages()).find((tab) => !known.includes(tab))); },
    screenshot: () => page.screenshot(),
    close: () => browser.close(),
  };
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  return port;
}

async function webKitDriver(args) {
  const { Builder, By } = await import('selenium-webdriver');
  const port = await freePort();
  const env = { ...process.env, LC_ALL: 'C' }; // WebKit then asks for English
  const server = spawn('xvfb-run', ['-a', '-s', '-screen 0 1280x900x24', 'WebKitWebDriver', `--port=${port}`], { env, detached: true, stdio: 'ignore' });
  process.once('exit', () => process.kill(-server.pid));
  server.unref();
  await until('WebKitWebDriver listens', () => fetch(`http://127.0.0.1:${port}/status`));
  const binary = readdirSync('/usr/lib').map((folder) => `/usr/lib/${folder}/webkit2gtk-4.1/MiniBrowser`).find(existsSync);
  const driver = await new Builder().usingServer(`http://127.0.0.1:${port}`)
    .withCapabilities({ browserName: 'MiniBrowser', 'webkitgtk:browserOptions': { binary, args: ['--automation', '--geometry=1100x800', ...args] } }).build();
  async function enter(frames) {
    await driver.switchTo().defaultContent();
    for (const selector of frames) await driver.switchTo().frame(await driver.findElement(By.css(selector)));
    return driver;
  }
  return {
    goto: (url) => driver.get(url),
    evaluate: async (frames, fn, values) => (await enter(frames)).executeScript(fn, ...values),
    click: async (frames, selector) => (await enter(frames)).findElement(By.css(selector)).click(),
    type: async (frames, selector, text) => (await enter(frames)).findElement(By.css(selector)).sendKeys(text),
    async switchToNewestWindow() {
      const current = await driver.getWindowHandle();
      await driver.switchTo().window(await until('a new window', async () => (await driver.getAllWindowHandles()).find((handle) => handle !== current)));
    },
    screenshot: async () => Buffer.from(await driver.takeScreenshot(), 'base64'),
    close: () => driver.quit(),
  };
}

const drivers = {
  // The headless shell is cheaper, but has neither Chromium's cookie settings nor its default autoplay policy.
  chromium: (blocksCookies) => puppeteerDriver(blocksCookies
    ? { executablePath: '/usr/bin/chromium', args: [...flags, '--test-third-party-cookie-phaseout'] }
    : { executablePath: '/usr/bin/chromium-headless-shell', headless: 'shell', args: [...flags, '--accept-lang=en', '--autoplay-policy=document-user-activation-required'] }),
  // Automation changes these preferences. 5 partitions third-party cookies, and 1 blocks autoplay with sound.
  firefox: (blocksCookies) => puppeteerDriver({ browser: 'firefox', executablePath: '/usr/bin/firefox-esr',
    extraPrefsFirefox: { 'network.cookie.cookieBehavior': blocksCookies ? 1 : 5, 'media.autoplay.default': 1 } }),
  webkit: (blocksCookies) => webKitDriver(blocksCookies ? ['--cookies-policy=no-third-party'] : []),
};

// Marks the first visible element with this selector and text, so that any driver can find it.
function markTarget(selector, text) {
  document.querySelector('[data-test-target]')?.removeAttribute('data-test-target');
  const found = [...document.querySelectorAll(selector)].find((element) => element.getClientRects().length > 0 && element.textContent.includes(text) && !element.disabled);
  found?.setAttribute('data-test-target', '');
  found?.scrollIntoView({ block: 'nearest' });
  return Boolean(found) && document.readyState === 'complete';
}

// A page, or a frame in it.
export class View {
  constructor(driver, frames = []) {
    Object.assign(this, { driver, frames });
  }

  frame(selector) { return new View(this.driver, [...this.frames, selector]); }
  goto(url) { return this.driver.goto(url); }
  evaluate(fn, ...args) { return this.driver.evaluate(this.frames, fn, args); }
  waitUntil(fn, ...args) { return until(fn.toString(), () => this.evaluate(fn, ...args)); }
  waitFor(selector, text = '') { return until(`${selector} with "${text}"`, () => this.evaluate(markTarget, selector, text)); }
  async screenshot(path) { await writeFile(path, await this.driver.screenshot()); }

  async click(selector, text = '', retries = 3) {
    await this.waitFor(selector, text);
    try {
      await this.driver.click(this.frames, '[data-test-target]');
    } catch (error) {
      const wasReplaced = /No element found|detached from document|NoSuchElement|StaleElement/.test(error); // by a live update
      if (!wasReplaced || retries === 0) throw error;
      await this.click(selector, text, retries - 1);
    }
  }

  async type(selector, text) {
    await this.waitFor(selector);
    await this.driver.type(this.frames, selector, text);
  }
}

// Runs `visit(page)` in a new browser without cookies, which is a device of its own.
export async function onDevice(engine, visit, { blocksCookies = false } = {}) {
  const page = new View(await drivers[engine](blocksCookies));
  try {
    return await visit(page);
  } catch (error) {
    console.error(await page.evaluate(() => `${window.location.href}\n${document.body.innerText}`).catch(() => ''));
    throw error;
  } finally {
    await page.driver.close();
  }
}

// ---- The sandbox's player ----

export const positionOf = (player) => player.evaluate(() => document.querySelector('video').currentTime);

// Waits until the position moves and frames are decoded. Returns whether that took a press of the player's own button.
export async function assertPlays(player) {
  await player.waitUntil(() => document.querySelector('video').readyState >= 1 && !document.querySelector('video').controls);
  const isPaused = () => player.evaluate(() => document.querySelector('video').paused);
  const needsPress = await until('autoplay', async () => !await isPaused(), 4_000).then(() => false, () => true);
  if (needsPress) await player.click('#play');
  const from = await positionOf(player);
  await player.waitUntil((start) => {
    const video = document.querySelector('video');
    return video.currentTime > start + 0.5 && video.videoWidth > 0 && !video.muted && !video.paused;
  }, from);
  return needsPress;
}

// Presses the player's button, and checks that the video goes on in full screen, and afterwards.
export async function assertFullscreen(player, whileFull = async () => {}) {
  const before = await positionOf(player);
  await player.click('#fullscreen');
  await player.waitUntil((start) => document.fullscreenElement !== null && document.querySelector('video').currentTime > start + 0.5, before);
  await whileFull();
  await player.evaluate(() => { document.exitFullscreen(); });
  await player.waitUntil((start) => document.fullscreenElement === null && document.querySelector('video').currentTime > start + 0.5, before);
}
