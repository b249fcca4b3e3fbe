// docs_screenshots.mjs LINKS [NAME…]: takes docs/screenshots/LANGUAGE/NAME.png from a fresh deploy/demo in that language.
// LINKS is the origin of the demo's sign-in links, usually http://127.0.0.1:8070.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { launch, screens } from './browser.mjs';
import { openAs, signInLink, waitForPictures } from './demo_pages.mjs';

const COURSE = 247644;
const MESSAGE = {
  en: { subject: 'Live Q&A tonight', text: 'Hello, {{name}}!\n\nWe meet at 19:00. Bring your questions about “{{lesson}}”.' },
  ru: { subject: 'Встреча сегодня вечером', text: 'Здравствуйте, {{name}}!\n\nЖдём вас в 19:00 с вопросами по уроку «{{lesson}}».' },
};

const follow = (selector) => async (page) => page.goto(await page.locator(selector).first().evaluate((link) => link.href));
const waitForVideo = (page) => page.locator('.live-player > video[controls]').waitFor();

async function showPostEditor(page) {
  await follow('main a[href^="/admin/posts/"][href*="-"]')(page);
  await page.locator('textarea').first().evaluate((text) => window.scrollBy(0, text.getBoundingClientRect().top - 100));
}

async function previewMessage(page, language) {
  for (const [field, value] of Object.entries(MESSAGE[language])) await page.locator(`#${field}`).fill(value);
  await page.locator('.message-form button').first().click();
  await page.locator('button[name=send]').waitFor();
}

// `path` is a path of the site, or the name of one of the demo's links. `prepare` runs before the screenshot.
const shots = {
  'front-page': { user: 'visitor', path: '/', isPhone: true, languages: ['en'] },
  lesson: { user: 'student', path: '/dashboard', prepare: follow('main a:has-text("For loops")'), isPhone: true, languages: ['en'] },
  dashboard: { user: 'student', path: '/dashboard', isPhone: true, languages: ['en'] },
  today: { user: 'author', path: '/admin' },
  analytics: { user: 'author', path: `/admin/analytics?course=${COURSE}` },
  health: { user: 'author', path: '/admin/problems' },
  'connect-course': { user: 'author', path: '/admin/courses/connect?course=300001' },
  'course-videos': { user: 'author', path: `/admin/courses/${COURSE}` },
  students: { user: 'author', path: '/admin/students' },
  team: { user: 'author', path: `/admin/courses/${COURSE}/team` },
  'message-compose': { user: 'author', path: '/admin/new-message', prepare: previewMessage },
  'automated-messages': { user: 'author', path: '/admin/automated-messages' },
  product: { user: 'visitor', path: '/shop', prepare: follow('main a:has-text("Python"):has-text(":")') },
  sales: { user: 'author', path: '/admin/sales' },
  'homework-student': { user: 'student', path: '/homework' },
  'homework-queue': { user: 'author', path: '/admin/homework' },
  'certificate-template': { user: 'author', path: '/admin/rewards/templates' },
  'my-certificates': { user: 'graduate', path: '/certificates', isPhone: true },
  'event-form': { user: 'author', path: '/admin/new-event' },
  'event-ticket': { user: 'graduate', path: '/tickets', isPhone: true },
  channels: { user: 'author', path: '/admin/channels' },
  post: { user: 'author', path: '/admin/posts', prepare: showPostEditor },
  'live-studio': { user: 'author', path: 'studio', prepare: waitForVideo },
  'live-viewer': { user: 'student', path: 'live', prepare: waitForVideo },
};

const [links, ...names] = process.argv.slice(2);
assert.ok(links && names.every((name) => name in shots), `usage: docs_screenshots.mjs LINKS [${Object.keys(shots).join('|')}]…`);

// A palette of 256 colours makes the file much smaller.
function saveCompressed(png, file) {
  const palette = 'split[a][b];[a]palettegen=reserve_transparent=0[p];[b][p]paletteuse=dither=none';
  execFileSync('ffmpeg', ['-v', 'error', '-y', '-i', '-', '-vf', palette, '-compression_level', '9', file], { input: png });
}

const browser = await launch();
try {
  const pages = { author: await openAs(browser, links, 'author') };
  const language = await pages.author.locator('html').getAttribute('lang');
  assert.ok(language in MESSAGE, `the documentation has no screenshots in ${language}`);
  const folder = fileURLToPath(new URL(`../../docs/screenshots/${language}`, import.meta.url));
  mkdirSync(folder, { recursive: true });
  for (const name of names.length ? names : Object.keys(shots)) {
    const { user, path, prepare, isPhone, languages } = shots[name];
    if (languages && !languages.includes(language)) continue;
    const page = pages[user] ??= await openAs(browser, links, user, { locale: language });
    await page.setViewportSize(screens[isPhone ? 'phone' : 'desk'].viewport);
    const response = await page.goto(path.startsWith('/') ? path : (await signInLink(links, `${user}/${path}`)).searchParams.get('next'));
    assert.ok(response.ok(), `${name}: ${response.status()}`);
    await prepare?.(page, language);
    await waitForPictures(page);
    await page.mouse.move(0, 0);
    saveCompressed(await page.screenshot(), `${folder}/${name}.png`);
    console.log(`${language}/${name}.png`);
  }
} finally {
  await browser.close();
}
