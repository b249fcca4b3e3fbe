// every_page.mjs SITE PICTURES SCENARIO: the browser's part of tests/e2e/test_every_page.py.
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { assertAccessible, assertAccessibleInBothThemes } from './axe.mjs';
import { launch, screens } from './browser.mjs';
import { checkFormErrors, checkErrorPages } from './error_pages.mjs';
import { signIn } from './sign_in.mjs';

const [site, images, scenarioJson] = process.argv.slice(2);
const { screen, email, code, course, lesson, student, other, redrive, routes, notifications, broadcast, channel, post, others, rewards, boxOffice } = JSON.parse(scenarioJson);
await mkdir(images, { recursive: true });

// Routes that do not return a page.
const notPages = [
  /\/live\/recording\/download$/, // a file; tests/e2e/live/test_recording.py
  /\/(stream|updates|csv|ics|receipt|file|indicator)$/, // event streams, downloads and plain-text status
  /^\/(app\/)?play\//, // one use each; tests/e2e/test_site.py
  /^\/certificates\/(keys\/|issuer$|achievements\/|revocations$|.*\.jws$)/, // for validators; tests/e2e/rewards
  /^\/(tickets\/\{id\}|accept-ticket)\//, // need a ticket; tests/e2e/shows/test_tickets.py
  /^\/p\//, // leads to the page of a post's subject; tests/e2e/posts/test_analytics.py
  /^\/go\//, // leads to a lesson's page; tests/e2e/test_lesson_links.py
  /^\/course-transfers\//, // needs an offer; tests/e2e/test_author_guide.py
  /^\/free\//, // needs a selected lesson; tests/e2e/test_course.py
  /^\/purchases\/\{order\}\/subscription$/, // needs a subscription; tests/e2e/test_renewals.py
  /^\/shop\/\{product\}\/pictures\//, // tests/e2e/test_shop.py
  /^\/(posters|covers|school)\//, // images and a stylesheet
  /\/(signatures|stickers)\/|\.(pdf|jpg)$/, // files; tests/e2e/rewards
  /^\/events\/.*\/posters\/|\/events?\.ics$|\/reader\.js$/, // files; tests/e2e/shows
  /\/drafts\/.*\/picture$/, // a file; tests/e2e/posts
  /\.m3u8$/, // a playlist; tests/e2e/live
  /\/live\/status$/, // for the studio's script; tests/e2e/live
  /^\/app(\/|$)/, // inside Telegram; tests/e2e/test_mini_app.py
  /^\/login\/(google|telegram|stepik)/, // off without their settings; tests/e2e/test_identities.py
  /^\/(assets\/|openapi\.yaml|healthz|me$|profile\/export$|dashboard\/courses$)/,
];
const filled = { '{course_id}': course, '{lesson_id}': lesson, '{id}': { lessons: lesson, students: student, messages: broadcast, channels: channel, posts: post }, '{redrive_id}': redrive, '{provider}': 'transfer' };
Object.assign(filled, { '{code}': rewards.code, '{question}': rewards.question });
Object.assign(filled, { '{secret_entrance}': boxOffice.entrance, '{secret}': boxOffice.offer });
Object.assign(filled['{id}'], rewards.ids, boxOffice.ids);
// Routes whose parameter has a name that means something else elsewhere.
const addresses = {
  '/T/{secret_code}': `/T/${boxOffice.code}`,
  '/t/{secret_code}': `/t/${boxOffice.code}`,
  '/shop/{product}/waitlist': `/shop/${boxOffice.kind}/waitlist`,
};
const queries = {
  '/admin/problems/failures': `course=${course}&for=itself&reason=`,
  '/admin/problems/students': `course=${course}&kind=video_missing`,
  '/admin/problems/external-buyers': `course=${course}`,
  '/admin/analytics/students': `course=${course}&show=enrolled`,
  '/admin/courses/connect': `course=${course}`,
  '/admin/students/{id}/merge': `from=${other}`,
  '/admin/search': 'q=an',
  '/admin/new-message': 'audience=stuck',
  '/block-sender': `token=${notifications[1]}`,
  '/login/password/set': 'token=unknown',
  '/profile/email/confirm': 'token=unknown',
  '/connect/telegram': 'state=unknown',
};
// Expected errors: an unknown link, and a form from a signed-out user.
const refused = { '/connect/telegram': 404, 'a large form': 413, 'dead ends': 404 };
const redirectingRoutes = ['/login', '/login/password', '/login/link', '/login/email', '/login/email/link', '/login/add-method']; // for a signed-in user
// Screenshots of the students' main pages.
const shown = { '/': 'home', '/dashboard': 'dashboard', '/lessons/{id}': 'lesson' };

function urlOf(route) {
  if (addresses[route]) return addresses[route];
  const path = route.replace(/\{[a-z_]+\}/g, (name, at) => {
    const value = typeof filled[name] === 'object' ? filled[name][route.slice(0, at - 1).split('/').pop()] : filled[name];
    assert.ok(value !== undefined, `this test does not know what to put for ${name} of ${route}`);
    return encodeURIComponent(value);
  });
  return queries[route] ? `${path}?${queries[route]}` : path;
}

async function putOnSale(page, title, price) {
  await page.getByLabel('Title').fill(title);
  await page.getByLabel('Price, rubles').fill(price);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'Start selling' }).click();
  await page.getByRole('button', { name: 'Stop selling' }).waitFor();
  return page.url().split('/').pop();
}

// A shop with two products. The admin buys one of them, a course with reviews of homework, sees the money arrive, and sends some homework.
async function sellSomething(page) {
  await page.goto(`${site}/admin/sales`);
  await page.getByRole('button', { name: 'Start selling' }).click();
  await page.goto(`${site}/admin/sales/terms`);
  filled['{seller}'] = await page.locator('[name=seller]').inputValue();
  await page.getByLabel('Self-employed').check();
  for (const [name, value] of Object.entries({ legal_name: 'Anna Ivanova', tax_number: '500100732259', offer: '# Subject\nAccess to videos.',
    'days-1': '14', 'percent-1': '100', privacy: 'https://example.org/privacy' })) await page.locator(`[name="${name}"]`).fill(value);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.waitForURL(`${site}/admin/sales`);
  await page.goto(`${site}/admin/sales/payment-methods/transfer`);
  await page.getByLabel('Bank details').fill('Anna Ivanova, account 40802 810 9 0000 0012345');
  for (const currency of ['UAH', 'USD', 'EUR']) await page.locator(`[name=in-${currency}]`).uncheck();
  await page.getByLabel('Who issues receipts').selectOption('nobody');
  await page.getByRole('button', { name: 'Verify and save' }).click();
  await page.getByText('This payment method is active and available to buyers.').waitFor();
  await page.goto(`${site}/admin/homework/new-package`);
  await page.getByLabel('Title').fill('Homework review');
  await page.getByLabel('a file', { exact: true }).check();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('heading', { name: 'Preview as buyer' }).waitFor();
  filled['{id}'].packages = page.url().split('/').pop();
  await page.getByRole('link', { name: 'Sell package' }).click();
  assert.equal(await page.getByLabel('Title').inputValue(), 'Homework review');
  await page.waitForLoadState();
  assert.equal(await page.getByRole('checkbox', { checked: true }).count(), 1); // the package, and no course by mistake
  await page.locator(`[name="content-${course}.0.0"]`).check();
  await page.goto(`${site}/shop/${await putOnSale(page, 'Python with homework reviews', '4900')}`);
  await page.getByRole('button', { name: /^Buy for/ }).click();
  await page.getByRole('heading', { name: 'Waiting for your transfer' }).waitFor();
  filled['{order}'] = filled['{id}'].orders = new URL(page.url()).pathname.split('/').pop();
  await page.goto(`${site}/admin/sales/orders/${filled['{order}']}`);
  await page.getByRole('button', { name: 'Mark as received' }).click();
  await page.getByRole('heading', { name: /^Order \d+ paid$/ }).waitFor();
  await page.getByRole('link', { name: 'Send message' }).click();
  await page.getByRole('heading', { name: 'Message: Anna' }).waitFor();
  await page.goto(`${site}/homework`);
  const file = page.getByLabel('File', { exact: true });
  await file.setInputFiles({ name: 'large.zip', mimeType: 'application/zip', buffer: Buffer.alloc(5 * 1024 * 1024 + 1) });
  await page.getByRole('alert').getByText('The file is larger than 5 MB').waitFor(); // before anything is sent
  await file.setInputFiles([]);
  await page.getByLabel('Lesson', { exact: true }).selectOption(String(lesson)); // its page shows the homework
  await page.getByLabel('Link').fill('github.com/ann/loops');
  await page.getByRole('button', { name: 'Send' }).click();
  await page.getByRole('heading', { name: 'Sent', exact: true }).waitFor();
  filled['{id}'].tasks = new URL(page.url()).searchParams.get('task');
  await page.goto(`${site}/admin/sales/new-product`);
  filled['{product}'] = filled['{id}'].products = await putOnSale(page, 'Python: all lessons at once', '1500');
}

// Blocks a sender by the link in a notification, so that the profile has one to list.
async function blockSender(page) {
  await page.goto(`${site}/block-sender?token=${notifications[0]}`);
  await page.getByRole('button', { name: 'Block this sender' }).click();
  await page.getByRole('heading', { name: 'Sender blocked' }).waitFor();
  await assertAccessibleInBothThemes(page, 'a sender is blocked');
  await page.getByRole('link', { name: 'Blocked senders' }).click();
  await page.getByRole('button', { name: /^Unblock/ }).waitFor();
}

// The session ends while a long text is typed.
async function sendTooLate(page) {
  const rows = 'somebody@example.org\n'.repeat(300);
  await page.goto(`${site}/admin/students/import`);
  await page.getByLabel('Or paste it here').fill(rows);
  await page.context().clearCookies();
  await page.getByRole('button', { name: 'Preview import' }).click();
  await page.getByRole('heading', { name: 'Your session has expired' }).waitFor();
  await assertAccessibleInBothThemes(page, 'signed out before a large form');
}

// Bytes over the wire with an empty cache, without images and fonts.
async function firstVisit(browser, cookies, address) {
  const context = await browser.newContext({ ...screens.phone, locale: 'ru-RU', storageState: { cookies, origins: [] } });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(`${site}${address}`);
  const bytes = await page.evaluate(() => [...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]
    .filter((entry) => entry.initiatorType !== 'img' && !entry.name.endsWith('.woff2')).reduce((sum, entry) => sum + entry.transferSize, 0));
  await context.close();
  return bytes;
}

// `page` is the admin's. It comes last, because forms that are wrongly accepted would change what the other pages show.
async function findDeadEnds(browser, page) {
  const isStaffRoute = (route) => route.startsWith('/admin');
  const unknown = (route) => route.replace(/\{(course_id|lesson_id)\}|(?<=lessons\/)\{id\}/g, '987654').replace(/\{[a-z_]+\}/g, '01900000-0000-7000-8000-000000000000');
  const missing = [...routes.filter((r) => r.includes('{') && !/^\/(app|play|posters|covers)\/|(poster|\.ics|\.m3u8)$/.test(r)).map(unknown), '/admin/no/such/page', '/no/such/page'];
  const ofStaff = pages.filter(isStaffRoute).map(urlOf);
  const out = await checkErrorPages(page, 'admin', missing.filter(isStaffRoute), { frame: 'admin', textByStatus: { 404: /may be incorrect/ }, minRefused: 15 });
  for (const [role, paths, expected] of [
    ['student', [...missing, ...ofStaff], { frame: 'student', textByStatus: { 403: /ask its author/, 404: /URL may be incorrect|Ask (the author|the sender|the course author)|ask the sender|find its code under/ }, minRefused: 60 }],
    ['member', [...missing.filter(isStaffRoute), ...ofStaff], { frame: 'admin', minRefused: 40,
      textByStatus: { 403: /(need the “\w[^”]*” permission|Ask the author)[^]*Author of “[^]*Boris/, 404: /Author of “[^]*Boris/ } }],
    ['support', ofStaff, { frame: 'admin', textByStatus: { 403: /Site administrator: Anna/, 404: /Site administrator: Anna/ }, minRefused: 10 }],
  ]) {
    const theirs = await (await browser.newContext({ locale: 'en-GB' })).newPage();
    theirs.setDefaultTimeout(120_000);
    await signIn(theirs, site, '/profile', others[role]);
    out.push(...await checkErrorPages(theirs, role, paths, expected));
    await theirs.goto(`${site}${role === 'member' ? '/admin/students' : '/admin/school'}`);
    if (role === 'member') await theirs.getByText('You need the “Students” permission').waitFor();
    await assertAccessible(theirs, `a page that is forbidden to a ${role}`);
    await theirs.context().close();
  }
  return [...out, ...await checkFormErrors(page, [...ofStaff, '/profile/api-keys'].map((path) => site + path))];
}

const pages = routes.filter((r) => !notPages.some((n) => n.test(r)));
assert.ok(pages.length >= 20, `only ${pages.length} pages among ${routes.length} routes`);

const errors = [];
const browser = await launch();
try {
  const shape = screens[screen];
  const context = await browser.newContext({ ...shape, locale: 'en-GB', colorScheme: 'light' });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  let route = '/login';
  page.on('console', (m) => {
    if (m.type() === 'error' && !refused[route]) errors.push(`${screen} ${route}: ${m.text()}`);
  });
  page.on('pageerror', (e) => errors.push(`${screen} ${route}: ${e.message}`));
  await page.goto(`${site}/login`);
  await assertAccessible(page, 'login before signing in');
  await signIn(page, site, '/admin/grants', { email, code });

  // Creates a sample for each page that needs one.
  await page.goto(`${site}/admin/students/import`);
  await page.getByLabel('Or paste it here').fill(`email,first_name\nnew-${screen}@example.org,New\nnobody,Nobody\n`);
  await page.getByRole('button', { name: 'Preview import' }).click();
  await page.getByText('No students have been imported yet').waitFor();
  filled['{id}'].imports = page.url().split('/').pop();
  await page.goto(`${site}/admin/webhooks`);
  if (!await page.getByLabel('Endpoint URL').isVisible()) await page.getByText('New webhook').click();
  await page.getByLabel('Endpoint URL').fill(`https://${screen}.example.invalid/hooks/coursegate`);
  await page.getByRole('button', { name: 'Create webhook' }).click();
  await assertAccessible(page, `${screen} the new webhook's secret`);
  await page.getByRole('link', { name: 'View webhook' }).click();
  await page.getByRole('button', { name: 'Send test event' }).click();
  await page.getByRole('button', { name: 'Resend', exact: true }).waitFor();
  filled['{id}'].webhooks = new URL(page.url()).pathname.split('/').pop();

  await page.goto(`${site}/admin/courses/${course}/team`);
  if (!await page.getByRole('button', { name: 'Create link' }).isVisible()) await page.getByText('Invite team member').click();
  await page.getByRole('button', { name: 'Create link' }).click();
  filled['{secret_code}'] = (await page.locator('#team-link').inputValue()).split('/').pop();

  await page.goto(`${site}/admin/guests/new-link`);
  await page.getByRole('button', { name: 'Create link' }).click();
  filled['{secret_token}'] = (await page.getByLabel('Link only').inputValue()).split('/').pop();
  filled['{id}'].links = page.url().split('/').pop();
  await page.goto(`${site}/admin/guests`);
  if (!await page.locator('#email').isVisible()) await page.getByText('Invite a guest').click();
  await page.locator('#email').fill(`a-reviewer-with-a-long-address-${screen}@example.org`);
  await page.getByRole('button', { name: 'Invite', exact: true }).click();
  await page.getByText('Send them the invitation yourself').waitFor();
  filled['{id}'].addresses = page.url().split('/').pop();

  await page.goto(`${site}/admin/faq`);
  if (!await page.getByRole('button', { name: /^Add (?!question)/ }).count()) await page.getByText('Suggested answers').click();
  await page.getByRole('button', { name: /^Add (?!question)/ }).first().click();
  await page.goto(`${site}/help/ask`);
  await page.getByLabel('Your question').fill(`Why does https://example.org/${'a-long-address/'.repeat(5)} not open?`);
  await page.getByRole('button', { name: 'Send' }).click();
  await page.getByText('The reply will appear here').waitFor();
  filled['{id}'].questions = page.url().split('/').pop();

  await sellSomething(page);
  await blockSender(page);

  for (route of pages) {
    if (redirectingRoutes.includes(route)) continue;
    const response = await page.goto(`${site}${urlOf(route)}`);
    if (response.status() !== (refused[route] ?? 200)) {
      errors.push(`${screen} ${route}: ${response.status()}`);
      continue;
    }
    const headings = await page.locator('h1').count();
    if (headings !== 1) errors.push(`${screen} ${route}: ${headings} main headings`);
    await assertAccessibleInBothThemes(page, `${screen} ${route}`).catch((e) => errors.push(e.message));
    if (shown[route]) {
      await page.screenshot({ path: `${images}/${shown[route]}-${screen}.png`, scale: 'css' });
    }
    // as it is, and at 200 %
    for (const width of [shape.viewport.width, screen === 'desk' ? 640 : 320]) {
      await page.setViewportSize({ width, height: shape.viewport.height });
      const wider = await page.evaluate(() => document.scrollingElement.scrollWidth - window.innerWidth);
      if (wider > 0) errors.push(`${screen} ${route}: ${wider} px wider than ${width} px`);
    }
    await page.setViewportSize(shape.viewport);
  }
  for (route of screen === 'phone' ? ['/dashboard', '/lessons/{id}', '/shop/{product}', '/events/{id}', '/profile'] : []) {
    const kilobytes = await firstVisit(browser, await context.cookies(), urlOf(route)) / 1024;
    console.log(`a first visit to ${route}: ${kilobytes.toFixed(1)} KB`);
    if (kilobytes < 5 || kilobytes > 60) errors.push(`a first visit to ${route} takes ${kilobytes.toFixed(1)} KB, not 5 to 60`);
  }
  route = 'dead ends';
  if (screen === 'phone') errors.push(...await findDeadEnds(browser, page));
  route = 'a large form';
  await sendTooLate(page);
} finally {
  await browser.close();
}
assert.equal(errors.length, 0, `\n${errors.join('\n')}`);
console.log(`${pages.length} pages passed on the ${screen}, in both themes`);
