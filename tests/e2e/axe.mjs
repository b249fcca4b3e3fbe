// Accessibility by axe-core, as part of a visit: fails with every rule that a page breaks and where.
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

const source = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
// The rules that depend on the theme.
export const colorRules = { runOnly: ['color-contrast', 'link-in-text-block'] };

// Not a script tag: the site's Content-Security-Policy would rightly refuse it. As an init script, the half megabyte is
// sent and compiled once for a tab, and not for each page that the tab opens.
const loader = `globalThis.loadAxe = () => {${source}\n}; undefined`;

async function addLoader(pageOrFrame) {
  if (await pageOrFrame.evaluate(() => 'loadAxe' in globalThis)) return;
  await (pageOrFrame.page?.() ?? pageOrFrame).addInitScript(loader);
  await pageOrFrame.evaluate(loader);
}

// A click returns when the next page begins, and the Mini App shows a part before its stylesheet has come.
async function waitForStyles(page) {
  const isStyled = () => document.readyState !== 'loading'
    && [...document.querySelectorAll('link[rel=stylesheet]')].every((link) => link.sheet);
  // A wait loads Playwright's own large script into the page, and most pages are ready.
  if (await page.evaluate(isStyled).catch(() => false)) return;
  await page.waitForFunction(isStyled, null, { polling: 50, timeout: 120_000 });
}

// `label` begins the error message. `exclude`: selectors of third-party content. `axeOptions`: by default, all rules run.
export async function assertAccessible(page, label, { exclude = [], axeOptions = {} } = {}) {
  await waitForStyles(page);
  if (process.env.TEST_SKIP_AXE) return; // axe-core takes half of the browser's time
  await addLoader(page);
  const violations = await page.evaluate(async ([selectors, options]) => {
    if (!globalThis.axe) loadAxe();
    return (await axe.run({ exclude: selectors.map((selector) => [selector]) }, { ...options, resultTypes: ['violations'] })).violations;
  }, [exclude, axeOptions]);
  if (violations.length > 0) {
    throw new Error(`${label}:\n` + violations.map((v) =>
      `${v.id}: ${v.help}\n${v.nodes.map((n) => `  ${n.html}\n  ${n.failureSummary}`).join('\n')}`).join('\n'));
  }
}

// All rules in the light theme, and the colors in the dark one.
export async function assertAccessibleInBothThemes(page, label, exclude = []) {
  await page.emulateMedia({ colorScheme: 'dark' });
  await assertAccessible(page, `${label}, dark`, { exclude, axeOptions: colorRules });
  await page.emulateMedia({ colorScheme: 'light' });
  await assertAccessible(page, label, { exclude });
}

// Checks a screen of browser.mjs in its theme. Colors do not depend on width, so only the desktop checks both themes.
export async function assertAccessibleOn(screen, page, label, exclude = []) {
  if (screen === 'desk') return assertAccessibleInBothThemes(page, `${screen}, ${label}`, exclude);
  await page.emulateMedia({ colorScheme: 'dark' });
  await assertAccessible(page, `${screen}, ${label}`, { exclude });
}
