// The browser's part of shows/test_check_in.py.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { looks, makeCameraVideo, openScanner, useCamera } from './scanner_phones.mjs';
import { inBrowser } from './visit_helpers.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { link, tab, film, papers, codes, meanwhile } = JSON.parse(scenarioJson);
const [GREEN, RED] = ['rgb(10, 125, 51)', 'rgb(192, 24, 24)'];

function assertVerdict(seen, verdict, text) {
  assert.deepEqual([seen.verdict, seen.colour, seen.fills], [verdict, ['in', 'new'].includes(verdict) ? GREEN : RED, true], seen.text);
  assert.match(seen.text, text);
}

// An old phone whose clock is three hours slow. Its performance.now() is frozen, so the server's response is never too late.
function oldPhone() {
  crypto.subtle.importKey = () => Promise.reject(new DOMException('unknown algorithm', 'NotSupportedError'));
  const { now } = Date;
  Date.now = () => now() - 3 * 3600_000;
  performance.now = () => 0;
  navigator.wakeLock.request = async (lockType) => { window.keptOn = lockType; };
  Object.assign(MediaStreamTrack.prototype, { getCapabilities: () => ({ torch: true }), applyConstraints: async (constraints) => { window.lit = constraints.advanced[0].torch; } });
  window.BarcodeDetector = class {
    static getSupportedFormats = async () => ['qr_code'];
    detect = async () => (window.filmed ? [{ rawValue: window.filmed }] : []);
  };
}

async function makeLinks(author) {
  await author.goto(site + tab);
  await author.getByRole('button', { name: 'Создать ссылку' }).click();
  await author.getByLabel('Название ещё одного входа').fill('Двор');
  await author.getByRole('button', { name: 'Создать ссылку' }).click();
  await author.locator('summary', { hasText: 'Двор' }).waitFor();
  return author.locator('.scanner-link input[readonly]').evaluateAll((all) => all.map((input) => new URL(input.value).pathname));
}

async function checkInvalidCodes(front) {
  await front.locator('#start').focus();
  await front.keyboard.type('https://example.org/menu\n'); // a hand scanner types wherever the focus is
  assertVerdict(await front.nthVerdict(0), 'garbage', /Это не билет/);
  assertVerdict(await front.scan(codes.forged), 'forged', /не настоящий/);
  assertVerdict(await front.scan(codes.other_show), 'other_show', /другое событие/);
  assertVerdict(await front.scan(codes.returned), 'returned', /возвращён/);
  assertVerdict(await front.scan(codes.replaced), 'replaced', /Старый код/);
  assert.equal(await front.evaluate(() => window.tones), 10);
  assertVerdict(await front.scan(codes.in_russian), 'in', /Проходите Борис Орлов Партер/);
  await front.screenshot({ path: `${images}/door-green-phone.png`, scale: 'css' });
  await front.locator('#waiting').waitFor({ state: 'hidden' });
}

async function worksOffline(front, yard) {
  for (const phone of [front, yard]) {
    phone.network.cuts = /./;
    await (await phone.context().newCDPSession(phone)).send('Network.clearBrowserCache');
    await phone.reopen();
  }
  const later = await (await fetch(meanwhile)).json();
  assertVerdict(await front.scan(codes.twice), 'in', /Борис/);
  assertVerdict(await front.scan(later.sold), 'new', /Проходите Партер Билет настоящий/);
  assertVerdict(await front.scan(codes.returned_later), 'in', /Борис/);
  await front.reopen();
  assertVerdict(await front.scan(codes.twice), 'duplicate', /Борис Орлов Партер Первый проход: \d\d:\d\d · Главный вход/);
  await front.screenshot({ path: `${images}/door-red-phone.png`, scale: 'css' });
  assert.equal(await front.locator('#unsent').textContent(), '4');

  await front.keyboard.press('Escape');
  await front.getByRole('button', { name: 'Включить камеру' }).click();
  await front.waitForFunction(() => window.verdicts.filter((seen) => seen.verdict === 'in' && seen.text.includes('Анна Петрова')).length === 3);
  await front.reopen();

  await yard.getByRole('button', { name: 'Включить камеру' }).click();
  await yard.getByRole('button', { name: 'Фонарик' }).click();
  assert.deepEqual(await yard.evaluate(() => [window.lit, window.keptOn]), [true, 'screen']);
  await yard.evaluate((code) => { window.filmed = code; }, codes.twice);
  assertVerdict(await yard.nthVerdict(0), 'in', /Борис/);
}

async function checkStoreAcrossDays() {
  const source = readFileSync(new URL('../../services/box-office/pages/assets/scanner_store.js', import.meta.url), 'base64');
  const { ScanStore } = await import(`data:text/javascript;base64,${source}`);
  const store = Object.assign(new ScanStore(), { scans: [1, 2].map((number) => ({ number, is_admitted: true, at: number * 86_400_000 })) });
  store.list = { opens_at: 2 * 86_400 };
  store.index();
  assert.deepEqual([...store.entries.keys()], [2]);

  // Midnight passes without a network. Ticket 2 came in here, and ticket 3 at another entrance.
  store.list = { opens_at: 2 * 86_400, day_starts: [3 * 86_400], entries: [[3, 2 * 86_400, 0]], entrances: ['Двор'] };
  const admitted = () => [2, 3].filter((number) => store.firstEntryToday(number));
  store.now = () => 3 * 86_400_000 - 1;
  store.index();
  assert.deepEqual(admitted(), [2, 3]);
  store.now = () => 3 * 86_400_000;
  assert.deepEqual(admitted(), []);
  await store.add({ number: 3 }, true);
  store.index();
  assert.deepEqual(admitted(), [3]);
}

await checkStoreAcrossDays();
useCamera(film);
await inBrowser('entrance', async ({ signedIn, checkPage }) => {
  const author = await signedIn('desk', link);
  const browser = author.context().browser();
  const [main, side] = await makeLinks(author);
  await makeCameraVideo(browser, film, Object.values(looks).map((look, ordinal) => ({ png: papers[ordinal], look })));
  const front = await openScanner(browser, site, main);
  const yard = await openScanner(browser, site, side, oldPhone);

  yard.network.cuts = /\/list$/;
  assertVerdict(await yard.scan(codes.forged), 'forged', /не настоящий/);
  await checkInvalidCodes(front);
  const green = await yard.scan(codes.in_russian);
  assertVerdict(await yard.nthVerdict(green.ordinal + 1), 'duplicate', /Первый проход: \d\d:\d\d · Главный вход/);
  await yard.locator('#waiting').waitFor({ state: 'hidden' });

  front.network.holds = /\/scans$/;
  assertVerdict(await front.scan(codes.slow), 'in', /Борис/);
  await front.reconnect();

  await worksOffline(front, yard);
  await checkPage(front, 'scanner');
  await yard.reconnect();
  await front.reconnect();
  await front.getByText('Прошли 8 из 10').waitFor();

  await author.reload();
  assert.match(await author.locator('#duplicates ul').innerText(), /^Борис Орлов · Партер · № \d+\s+\S+ в \d\d:\d\d · (Главный вход|Двор)\s+\S+ в \d\d:\d\d · (Главный вход|Двор)\s*$/);
  await checkPage(author, 'report');
  await author.locator('.scanner-link[open] summary', { hasText: 'Отключить ссылку' }).click();
  await author.getByRole('button', { name: 'Отключить ссылку Двор' }).click();
  await author.getByRole('button', { name: 'Отключить ссылку Двор' }).waitFor({ state: 'detached' });
  await yard.reconnect();
  await yard.getByText('Эта ссылка больше не проверяет билеты').waitFor();
  assert.deepEqual([...front.errors, ...yard.errors], []);
});
