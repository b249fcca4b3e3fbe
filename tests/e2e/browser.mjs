// Debian's Chromium under playwright-core, for all browser tests: one page per screen, which fails on whatever a person
// would only see in the console, on a request to anywhere else, and on a page wider than its screen.
import { chromium } from 'playwright-core';

export const screens = {
  desk: { viewport: { width: 1280, height: 900 } },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 },
};

export const flags = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
  '--disable-component-update', '--disable-sync'];

// The headless shell is Chromium without tabs and toolbars, and spares a test a third of its processor time. Only the whole browser has a camera.
// Most tests leave a page within a second, so V8's optimising compilers cost more than they save. A test that `isTimed` keeps them.
export function launch({ isTimed = false } = {}) {
  const hasCamera = flags.includes('--use-fake-device-for-media-stream');
  const args = hasCamera || isTimed ? flags : [...flags, '--js-flags=--no-maglev,--no-turbofan'];
  return chromium.launch({ executablePath: hasCamera ? '/usr/bin/chromium' : '/usr/bin/chromium-headless-shell', args });
}

// Runs `visit(page, screen)` on each screen; throws with everything that was wrong on it. `expected` are console messages
// that the visit provokes on purpose, `others` the origins that it may reach besides.
export async function onEachScreen(origin, visit, expected = [], others = []) {
  const players = others.map((other) => other.replace('127.0.0.1', 'localhost')); // the sandbox's player is another site
  const browser = await launch();
  try {
    for (const [screen, shape] of Object.entries(screens)) {
      const wrong = [];
      const context = await browser.newContext({ ...shape, locale: 'en-GB', colorScheme: screen === 'desk' ? 'light' : 'dark' });
      const page = await context.newPage();
      page.setDefaultTimeout(120_000);
      page.on('console', (m) => {
        if (m.type() === 'error' && !expected.some((e) => e.test(m.text()))) wrong.push(`console: ${m.text()}`);
      });
      page.on('pageerror', (e) => wrong.push(`script: ${e.message}`));
      page.on('request', (r) => {
        if (![origin, ...others, ...players, 'data:'].some((from) => r.url().startsWith(from))) wrong.push(`asked elsewhere: ${r.url()}`);
      });
      await visit(page, screen);
      const wider = await page.evaluate(() => document.scrollingElement.scrollWidth - window.innerWidth);
      if (wider > 0) wrong.push(`the page is ${wider} px wider than the screen`);
      await context.close();
      if (wrong.length > 0) throw new Error(`${screen}:\n${wrong.join('\n')}`);
    }
  } finally {
    await browser.close();
  }
}

// On a dashboard: the module that a lesson stands in may be collapsed, and so is the reason why it is locked.
export async function unfold(lesson) {
  const showAll = lesson.locator('xpath=ancestor::section').locator('#all-lessons:not([open]) > summary');
  if (!await lesson.isVisible() && await showAll.isVisible()) await showAll.click();
  for (const folded of await lesson.locator('xpath=ancestor::details | ./details').all()) {
    if ((await folded.getAttribute('open')) === null) await folded.locator('summary').first().click();
  }
}

// Does `act`, and waits until the element has shown `text`. The page itself watches, so a busy test can't miss a text that goes soon.
export async function showsBriefly(locator, text, act) {
  const seen = await locator.evaluateHandle((element, wanted) => {
    const state = { isShown: false };
    new MutationObserver(() => { state.isShown ||= element.textContent.includes(wanted) && element.checkVisibility(); })
      .observe(element, { childList: true, characterData: true, subtree: true });
    return state;
  }, text);
  await act();
  await locator.page().waitForFunction((state) => state.isShown, seen, { polling: 100 });
}

// Clears the site's cookies. The page goes first: a page that refreshes itself would notice the loss, and navigate.
export async function forgetCookies(page, which) {
  await page.goto('about:blank');
  await page.context().clearCookies(which);
}
