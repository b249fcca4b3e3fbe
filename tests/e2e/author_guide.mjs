// The browser's part of test_author_guide.py. guide.mjs takes the steps from the guides. This file has only what they
// leave to the reader: the values, the choices, and where each section begins.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { launch, screens } from './browser.mjs';
import { followSteps, otherCase, see, stepsOf } from './guide.mjs';
import { scenario, backstage } from './live_helpers.mjs';
import { reloadUntil } from './visit_helpers.mjs';

const [site, images] = process.argv.slice(2);
const browser = await launch();

const open = (path) => (page) => page.goto(site + path);
const cast = (action) => () => backstage(action);
const link = (name) => (page) => page.getByRole('main').getByRole('link', { name }).first().click();
const press = (name) => (page) => page.getByRole('main').getByRole('button', { name }).first().click();
const fill = (label, text) => (page) => page.getByLabel(label).locator('visible=true').first().fill(text);
const shows = (text) => (page) => page.getByText(text).locator('visible=true').first().waitFor();
const soonShows = (text) => (page) => reloadUntil(page, page.getByText(text));
const inTurn = (...actions) => async (page) => {
  for (const action of actions) await action(page).then(() => page.waitForLoadState());
};
const inMinutes = (minutes) => new Date(Date.now() + minutes * 60_000).toISOString().slice(0, 16);
const openCourse = open(`/admin/courses/${scenario.course}`);
const openContact = (name) => inTurn(open('/admin/students'), link(name));
const openEvent = (title) => inTurn(open('/admin/events'), link(title));

async function signIn(path) {
  const page = await (await browser.newContext({ ...screens.desk, locale: 'en-GB', timezoneId: 'UTC', permissions: ['clipboard-write'] })).newPage();
  page.setDefaultTimeout(30_000);
  await page.goto(site + path);
  await page.getByRole('main').getByRole('button').first().click();
  await page.waitForURL((url) => url.pathname !== '/login/link');
  return page;
}

async function joinTeam(page) {
  const invitation = await page.locator('input[readonly]').first().inputValue();
  const member = await signIn(await backstage('accept_team_invitation'));
  await inTurn((theirs) => theirs.goto(invitation), press(/./))(member);
  await member.close();
  await page.goto(`${site}/admin/courses/${scenario.course}/team`);
}

const openRowMenu = (text) => (page) => page.locator('tr[id^=lesson-]', { hasText: text }).first().locator('.menu > summary').click();

const signInAs = (action) => async (page) => {
  const other = await signIn(await backstage(action));
  await page.context().addCookies(await other.context().cookies());
  await other.close();
};

async function openOfferAsRecipient(page) {
  const offer = await page.locator('#transfer-link').inputValue();
  await signInAs('add_new_author')(page);
  await page.goto(offer);
}

// These sections begin on other sites. course.mjs switches to a single subscription.
const elsewhere = ['getting-started: Prepare your accounts', 'running-course: Switch to a single subscription'];

const plans = {
  'getting-started': {
    'Connect the course': {
      0: open('/admin'), 'Connect a course': otherCase, 'Stepik course ID': otherCase, Continue: otherCase,
      'Client ID': 'sandbox-client', 'Client secret': 'sandbox-secret', 'Project API key': 'sandbox-key',
      3: async (page) => assert.deepEqual(await page.locator('p.error').allInnerTexts(), []),
    },
    'Add videos': { 3: soonShows(/^Connection test on .*: passed/) },
    'Check a video': { 2: (page) => page.frameLocator('iframe.player').locator('body[data-state=plays]').waitFor() },
    'Name your school': { 0: open('/admin'), 'School name': 'Python School', Logo: see, 2: (page) => page.getByRole('banner').getByText('Python School').waitFor() },
    'Add links to your Stepik lessons': { 0: inTurn(cast('enrol_students'), openCourse) },
  },
  'students-and-team': {
    'Find anything': { Search: 'sokolova', 2: (page) => page.keyboard.press('Enter'), 'Show more': otherCase, 3: inTurn(link('Мария Соколова'), shows('New note')) },
    'Add or import students': {
      0: open('/admin/students'), 'CSV file': (page) => page.getByLabel('CSV file').setInputFiles(
        { name: 'students.csv', mimeType: 'text/csv', buffer: Buffer.from('email\nsecond@example.org\nnobody') }),
      4: inTurn(press(/^(Import|Create)/), soonShows('Send invitations')), 'Copy text': otherCase,
    },
    'Invite guests': { Course: otherCase, 'Number of people': '10', 'Link expiry date': see, 'Guest access end date': see, 4: shows('Disable invite link') },
    'Unlock lessons and set access expiry': { 0: openContact('Boris Orlov'), 'Videos available until': '2090-01-01', 'Internal note': (page) => page.locator('form[action$="/access-expiry"]').getByLabel('Internal note').fill('Paid for a year') },
    'Remove a student from a course': { 0: openContact('Boris Orlov'), 'Message to the student': 'Please write to me.', 'Internal note': 'Shared the videos', 2: inTurn(fill('Internal note', 'A misunderstanding'), press('Reopen course')) },
    'Restore access and merge accounts': { 0: openContact('Boris Orlov'), 'Email or Stepik ID of the other account': 'second@example.org', Reason: 'The same person' },
    'Add team members': { 0: openCourse, Students: see, Homework: see, Course: see, Sales: see, 'Sensitive permissions': see, 3: joinTeam, 4: shows('Clara Curator') },
  },
  selling: {
    'Set up your shop': {
      'Seller name': async (page) => assert.equal(await page.getByLabel('Seller name').inputValue(), 'Python School'), 'Support contact': 'help@example.org',
      'Business type': (page) => page.getByRole('radio', { name: /^Sole proprietor/ }).check(), 'Legal name': 'Vera Ivanova', 'Tax ID': '500100732259',
      'Terms of sale': 'Access is personal.', 'Privacy policy': 'We keep little.', 'Refund policy': 'Within 14 days.',
    },
    'Add a payment method': {
      0: open('/admin/sales'), 'Webhook URL': see,
      1: async (page) => {
        await page.locator('[name=shop_id]').fill('100500');
        await page.locator('[name=secret]').fill('live_sandbox-shop-key');
        for (const list of await page.locator('main select').all()) await list.selectOption({ index: 1 });
      },
    },
    'Create a product': {
      0: open('/admin/sales'), Title: 'Python in a month', Price: '1500', 'Access duration': 'Lifetime access', 'Cover, instructor and FAQ': see,
      4: shows('On sale.'), 5: inTurn(press('Require a purchase to unlock videos'), shows('available to everyone')),
    },
    'Create a promo code': { 'Promo code': 'SPRING', Discount: '20', 2: shows('SPRING') },
    'Sales funnel and tracking links': { 0: cast('buy_product'), Revenue: see, 'Paid orders': see, 'Sales by source': otherCase },
    'Refund an order': { 1: link('Python in a month'), 'Internal note': 'Bought by mistake' },
  },
  homework: {
    'Create a package': {
      Title: 'Code review', 'Submissions per day': '2', Course: otherCase, 'Turnaround time, hours': '48',
      5: inTurn(fill(/^Price, rubles/, '1500'), press('Save'), press('Start selling')),
    },
    'Review a submission': { 0: cast('submit_homework'), 'Start review': otherCase, 'I need more time': see, Result: 'The loop is right.' },
  },
  certificates: {
    'Create a certificate': { 0: openCourse, Title: 'Python basics', 'Signer name': 'Vera Ivanova', 'Download sample PDF': see },
    'Send Telegram gifts': { 0: inTurn(cast('buy_stars'), open('/admin/rewards'), soonShows('Мария Соколова')), 1: soonShows('Gift message'), 'Gift message': 'Well done!', 3: press(/^Send/) },
    'Add a final exam': {
      'Import from Stepik': see, 'Create question': see,
      'Paste text or a table': inTurn(link('Paste text or a table'), (page) => page.locator('main textarea').fill('What is 2 + 2? {=4 ~5}'), press(/^Preview/), press(/^(Add|Import)/)),
      4: inTurn(openCourse, link('Certificate')), 'Required exam': (page) => page.getByLabel('Required exam').selectOption({ index: 1 }),
    },
    'Enable the leaderboard': {},
  },
  'channels-and-posts': {
    'Connect a channel': { 1: cast('link_telegram'), 2: inTurn(cast('add_channel'), (page) => page.reload()), 'Connect channel': otherCase, 3: shows('School news') },
    'Schedule a post': { 1: link('Code review'), 'Post text': see, 'Templates and language': see, 4: inTurn(press('Approve and publish now'), soonShows('Unpublish post')) },
  },
  events: {
    'Create an event': {
      Title: 'Open evening', 'Start time': inMinutes(120), 'Duration (minutes)': '90', 'Time zone': see, Capacity: '20',
      'Venue address': 'Main Street 1', 'Join link': otherCase, 'Course students, for free': see, 'Ticket name': 'Entry', Price: '0',
      'Write a post': see, 'Open studio': otherCase, 6: cast('register'),
    },
    'Add a guest': { 'Guest name': 'Leo Speaker', Email: 'leo@example.org', 'Ticket type': see, 3: shows('The guest was added.') },
    'Check attendees in': {
      0: openEvent('Open evening'), 'Entrance name': 'Main door', 'Turn on camera': see,
      2: async (page) => page.goto(await page.locator('input[readonly]').first().inputValue()),
      4: inTurn(openEvent('Open evening'), link('Attendees')), 6: press(/^Check in Мария/),
    },
    'Track sales and attendance': {
      0: openEvent('Open evening'), 'Clicked the link': see, Registered: see, Attended: [see, undefined], 'Attended and bought': see,
      'Attended, no other purchases': see, Message: [see, see], Revenue: see, 'Registrations by source': see,
      'No-shows': see, Waitlist: otherCase, 'Bought other products': see, Export: see,
    },
  },
  'live-streams': {
    'Schedule a webinar': { Title: 'First program', 'Start time': inMinutes(10), 'Course students, for free': see, 'Recording access (days)': '0' },
    'Make an offer and accept tips': { Product: 'Python in a month', 'Discount, %': '20', 'Valid for': see, 'Or an existing promo code': see, 3: shows('The discount ends') },
    'Go live': {
      'Stream from this device': see, 'Start streaming': otherCase, 'Share screen': otherCase, Camera: otherCase,
      1: inTurn(cast('start_encoder'), shows('Private preview')), 3: shows('You are live'), 4: shows('The stream has ended'),
    },
  },
  messages: {
    'Send a broadcast': {
      Message: [otherCase], 'All contacts': see, Subject: 'News', 'Message text': 'A new module is out.', 'Edit message': otherCase, 'Invite students': otherCase,
      4: inTurn(press(/^Send to/), (page) => page.waitForURL(/\/admin\/messages\//)),
    },
    'Combine filters': {
      Group: [(page) => page.getByLabel('Group').selectOption({ label: 'Attended “Open evening”' }), (page) => page.getByLabel('Group').selectOption({ label: 'Bought after “Open evening”' })],
      Attended: otherCase, 'Bought after': otherCase, Person: see, Export: otherCase,
    },
    'Schedule a message': {
      0: inTurn(fill('Subject', 'Thank you'), fill('Message text', 'See you soon.')), 'Date and time': inMinutes(600),
      Messages: inTurn(open('/admin/messages'), link('Thank you')),
    },
    'Set up automated messages': { 0: open('/admin/messages'), 'View or edit message': see },
    'Answer support questions': { 0: cast('ask_question'), 'Your answer': 'In your library.', 'No reply needed': otherCase, 'Reply here': otherCase },
  },
  analytics: {
    Today: { 0: cast('stall_boris'), 'Message these students': otherCase },
    'Course analytics': { Show: otherCase, 'Stopped here': see, Message: see, 'Export lessons as CSV': see },
    Health: {
      0: open('/admin/problems'), Details: otherCase, 'Allow more devices': otherCase, 'Videos being retried automatically': otherCase,
      'Retry all': otherCase, 'Compare and fix now': otherCase,
    },
  },
};
// These need the data of the guides above.
const later = {
  'students-and-team': {
    'See everything about a contact': {
      1: link('Мария Соколова'), Orders: see, 'Tickets and attendance': see, Certificates: see, Messages: see, 'New note': 'Wants a mentor', 3: shows('Wants a mentor'),
    },
  },
  'running-course': {
    'Replace a video': {
      0: inTurn(cast('upload_video'), openCourse), 1: (page) => page.locator('[name=video-1]').fill('NEWVIDEO'), 2: shows('Videos saved.'),
    },
    'Move a video': { 0: inTurn(cast('add_lesson'), openCourse, soonShows('A new lesson'), soonShows(/^51 of \d+ videos are ready/)), 1: openRowMenu('Move video'), 3: shows('Videos saved.') },
    'Change when videos unlock': { 0: openCourse, 'Module rule': otherCase, 'Course actions': otherCase, Unlocks: 'when the lesson is passed' },
    'Unlock modules on dates': {
      0: openCourse, Lessons: inTurn(link('Lessons'), (page) => page.locator('summary', { hasText: 'Course actions' }).click()),
      2: (page) => page.locator('#not_before').fill(inMinutes(-60 * 24 * 60)), // they are past, so the next sections can unlock lessons
      'Preview who gets access': inTurn(press('Preview who gets access'), shows('have already passed')), 3: shows('Dates saved.'),
    },
    'Take back a rule': {
      0: inTurn(cast('unlock_too_much'), openCourse), 1: openRowMenu('Everyone enrolled'), Unlocks: (page) => page.getByLabel('Unlocks').selectOption('on_pass'),
      3: (page) => page.getByLabel('Also lock what only the former rule unlocked').check(), 4: shows('Rule saved.'),
    },
    'Change the keys': { 0: openCourse, 'Client secret': 'sandbox-secret', 'Project API key': see, 3: shows('API keys saved.') },
    'Start a new cohort': {
      0: cast('copy_on_stepik'), 'Stepik course ID': String(scenario.copy), 'First unlock date of the copy': inMinutes(60 * 24 * 7).slice(0, 10),
      'Copy settings from': (page) => page.getByLabel('Copy settings from').selectOption(String(scenario.course)),
      2: (page) => page.getByLabel('copy it anyway').check(), // the guide to selling has made the course require a purchase
      3: inTurn(soonShows(/^[1-9]\d* of \d+ videos/), link('Team'), shows('Clara Curator')),
    },
    'Archive a course': { 1: shows('This course is archived.'), 2: shows('Course restored.') },
    'Transfer a course': {
      0: inTurn(signInAs('sign_in_again'), open(`/admin/courses/${scenario.copy}`)), 'Email of the new author': 'heir@example.org',
      'Cancel course transfer': see, 2: openOfferAsRecipient,
      'Client ID': 'heir-client', 'Client secret': 'heir-secret', 'Project API key': 'sandbox-key', 3: shows('API keys saved.'),
    },
  },
};

const sections = [plans, later].flatMap(Object.entries).flatMap(([guide, guideSections]) => Object.entries(guideSections).map((section) => [guide, ...section]));
const written = readdirSync(new URL('../../docs/guide/en', import.meta.url)).map((file) => file.replace('.md', ''))
  .flatMap((guide) => Object.keys(stepsOf(guide)).map((section) => `${guide}: ${section}`));
const failures = [];
try {
  assert.deepEqual([...sections.map(([guide, section]) => `${guide}: ${section}`), ...elsewhere].sort(), written.sort());
  const page = await signIn(scenario.link);
  for (const [guide, section, plan] of sections) {
    await followSteps(page, stepsOf(guide)[section], plan).catch(async (error) => {
      failures.push(`${guide}: ${section}: ${error.message.slice(0, 400)}\n${page.url()}\n${(await page.getByRole('main').innerText()).replace(/\s+/g, ' ')}`);
    });
    await page.screenshot({ path: `${images}/guide/${guide}-${section.replace(/\W+/g, '-')}.png`, fullPage: true });
  }
} finally {
  await browser.close();
}
assert.equal(failures.length, 0, `\n${failures.join('\n\n')}`);
console.log(`${sections.length} sections were followed`);
