// Keeps what a page shows as the server would write it now, for as long as somebody looks at the page. The server says when
// (a stream of server-sent events without content); then the part is fetched anew, and only what differs is touched: focus,
// scroll, a selection and a playing video stay. A page that nobody sees holds no stream, and looks at once when it is seen
// again. Without this script a reload does the same.
const pulse = 1_000; // ms
const together = 100; // what happens at once is looked at once
const silence = 45_000; // the server says something every 20 s
const slept = 5_000; // a pulse that comes so late: the machine was asleep

const heard = document.querySelector('#heard'); // what a screen reader is told
let page = null; // see keep()
let tag = null; // of what is shown
let asked = performance.timeOrigin; // when that was asked for
let stream = null;
let isLive = false; // the stream has come through
let heardAt = 0; // when it said something last
let spread = 1_000; // how long a broken stream may stay away: after a restart thousands come back at once
let back = 0; // when this one does
let next = 0; // when to look although nobody says so: times pass, too
let beat = Date.now();
let timer = 0;
let looking = null; // aborts the look that is on its way
let missed = false; // something moved while we looked

// ---- What is shown ----

// Modules that the reader folded or opened, as long as this tab lives: id -> open.
const chosen = new Map((() => {
  try {
    return JSON.parse(sessionStorage.getItem('modules') ?? '[]');
  } catch {
    return []; // a browser that keeps nothing for pages in a frame of another site
  }
})());

function choose(event) {
  const module = event.target.closest('summary')?.parentElement;
  if (!module) return;
  chosen.set(module.id, !module.open); // it is about to change
  try {
    sessionStorage.setItem('modules', JSON.stringify([...chosen]));
  } catch {
    // as above
  }
}

function unfold() {
  for (const [id, open] of chosen) {
    const module = document.getElementById(id);
    if (module) module.open = open;
  }
}

const keyOf = (node) => node.id || node.dataset?.lesson || node.getAttribute?.('aria-labelledby') || '';
const isLock = (node) => node.matches?.('.unlock'); // the server knows no lock, and unlock() removes it
const isTwin = (one, other) => one.nodeName === other.nodeName && keyOf(one) === keyOf(other) && !isLock(one);
// Nothing that is open folds by itself, and what the reader has chosen stays.
const isReaders = (node, name) => name === 'open' && (node.open || chosen.has(node.id));

// What somebody has typed or ticked stays, with what it was meant for, until it is sent.
const isChanged = (field) => (['checkbox', 'radio'].includes(field.type) ? field.checked !== field.defaultChecked
  : 'defaultValue' in field && field.value !== field.defaultValue);
const isBegun = (node) => node.nodeName === 'FORM' && [...node.elements].some(isChanged);

// Makes `old` say what `now` says. What says it already is not touched.
function become(old, now) {
  if (old.isEqualNode(now) || isBegun(old)) return;
  if (old.nodeType !== Node.ELEMENT_NODE) {
    old.data = now.data;
    return;
  }
  for (const { name } of [...old.attributes]) {
    if (!now.hasAttribute(name) && !isReaders(old, name)) old.removeAttribute(name);
  }
  for (const { name, value } of now.attributes) {
    if (old.getAttribute(name) !== value && !isReaders(old, name)) old.setAttribute(name, value);
  }
  becomeInside(old, now);
}

function becomeInside(old, now) {
  let at = old.firstChild;
  const drop = () => {
    const gone = at;
    at = at.nextSibling;
    if (!isLock(gone)) gone.remove();
  };
  for (const child of [...now.childNodes]) {
    if (at?.nodeName === 'IFRAME' && child.matches?.('.player')) { // it plays; the button is for those who don't watch yet
      at = at.nextSibling;
      if (at?.nodeName === 'P') at = at.nextSibling; // why it does not start: player.js
      continue;
    }
    if (keyOf(child)) {
      let twin = at;
      while (twin && !isTwin(twin, child)) twin = twin.nextSibling;
      while (twin && at !== twin) drop();
    } else while (at?.nodeType === Node.TEXT_NODE && child.nodeType !== Node.TEXT_NODE) drop(); // a blank between tags
    if (at && isTwin(at, child)) {
      become(at, child);
      at = at.nextSibling;
    } else old.insertBefore(child, at);
  }
  while (at) drop();
}

const lessons = () => [...page.part.querySelectorAll('[data-lesson]')];

const mayMove = () => window.matchMedia('(prefers-reduced-motion: no-preference)').matches;

// ---- Moments: a lock opens, a module's line fills ----

// What this browser has shown as not yet reached. So a moment plays once, also for a reader who comes back from Stepik to a new page.
let awaited = new Set();

function recall() {
  try {
    awaited = new Set(JSON.parse(localStorage.getItem('awaited') ?? '[]'));
  } catch {
    // a browser that keeps nothing: this page alone remembers
  }
}

function remember() {
  try {
    localStorage.setItem('awaited', JSON.stringify([...awaited]));
  } catch {
    // as above
  }
}

function unlock(host) {
  const lock = Object.assign(document.createElement('span'), { className: 'unlock', ariaHidden: 'true' });
  lock.innerHTML = '<svg viewBox="0 0 24 24"><path d="M8 11V8a4 4 0 0 1 8 0v3"/><rect x="5.5" y="10.5" width="13" height="9.5" rx="2"/></svg>';
  host.append(lock);
  Promise.allSettled(lock.getAnimations({ subtree: true }).map((one) => one.finished)).then(() => lock.remove());
}

function playMoments() {
  const all = [...page.part.querySelectorAll('[data-lesson], [data-moment]')];
  const nameOf = (one) => one.dataset.moment ?? one.dataset.lesson;
  const isReached = (one) => 'reached' in one.dataset || one.dataset.state === 'open';
  if (all.length === 0 || document.hidden) return;
  recall();
  const due = all.filter((one) => isReached(one) && awaited.has(nameOf(one)));
  for (const one of all) awaited[isReached(one) ? 'delete' : 'add'](nameOf(one));
  remember();
  if (!mayMove()) return;
  const hosts = new Set();
  for (const one of due) {
    if (one.matches('.filled')) one.firstChild.animate({ transform: ['scaleX(0)', 'none'] }, { duration: 700, easing: 'ease-out' });
    else [...one.querySelectorAll('.line'), ...page.part.querySelectorAll(`[data-of="${nameOf(one)}"]`)].forEach((host) => hosts.add(host));
  }
  hosts.forEach(unlock);
}

// A video opened before the reader's eyes.
function announce(lesson) {
  const name = lesson.querySelector('.title') ?? document.querySelector('h1');
  document.title = `▶ ${name.textContent}`;
}

const finished = () => [...page.part.querySelectorAll('.card.finished')];

// The last lesson of a course was passed.
function crown(card) {
  if (!mayMove()) return;
  for (const one of card.querySelectorAll('header .ring, .finish')) {
    one.animate([{ transform: 'none' }, { transform: 'scale(1.15)' }, { transform: 'none' }], { duration: 900, easing: 'ease-in-out' });
  }
}

const saysOf = (lesson) => lesson.dataset.says
  ?? `${lesson.querySelector('.title').textContent}: ${lesson.querySelector('.icon, .ring').getAttribute('aria-label')}.`;

function show(html) {
  const before = new Map(lessons().map((lesson) => [lesson.dataset.lesson, lesson.dataset.state]));
  const wasFinished = finished().map((card) => card.id);
  const focused = page.part.contains(document.activeElement) ? document.activeElement.id : '';
  const whole = new DOMParser().parseFromString(html, 'text/html');
  becomeInside(page.part, whole.querySelector('[data-from]') ?? whole.body);
  if (focused && document.activeElement?.id !== focused) document.getElementById(focused)?.focus({ preventScroll: true });
  page.changed();
  playMoments();
  const moved = lessons().filter((lesson) => (before.get(lesson.dataset.lesson) ?? lesson.dataset.state) !== lesson.dataset.state);
  const won = finished().filter((card) => !wasFinished.includes(card.id));
  if (moved.length + won.length === 0) return;
  heard.textContent = [...won.map((card) => card.querySelector('.finish').textContent), ...moved.map(saysOf)].join(' ');
  won.forEach(crown);
  moved.filter((lesson) => lesson.dataset.state === 'open').forEach(announce);
}

// ---- When to look ----

const moves = () => page.part.querySelector('[data-moves]')?.dataset.moves === 'true';
// For somebody else's word, of which no stream tells: a payment at the bank.
const waits = () => page.part.querySelector('[data-waits]') !== null;

export async function look() {
  const from = page.from();
  if (!from || document.hidden) return;
  missed = looking !== null; // what is on its way may have been read before the change
  if (looking) return;
  looking = new AbortController();
  const at = Date.now();
  try {
    const answer = await page.ask(from, { headers: tag ? { 'If-None-Match': tag } : {}, signal: looking.signal });
    const html = answer.status === 200 ? await answer.text() : '';
    if (from === page.from()) {
      if (answer.status === 200 || answer.status === 304) asked = at;
      else if (answer.status < 500 && answer.status !== 429) page.refused(answer);
      if (html) {
        tag = answer.headers.get('ETag');
        show(html);
      }
    }
  } catch {
    // not reachable for the moment, or not wanted any more
  }
  looking = null;
  // Where streams don't come through, whoever waits for something looks often.
  const looksOften = waits() || (!isLive && moves());
  next = Date.now() + (looksOften ? 3_000 : isLive ? 15_000 + 3 * spread : 20_000);
  if (missed) soon();
}

function soon() {
  timer ||= setTimeout(() => {
    timer = 0;
    look();
  }, together);
}

function hush() {
  stream?.abort();
  stream = null;
  isLive = false;
}

// The page is about to show something else: what is on its way for this one is not wanted any more.
export function rest() {
  hush();
  looking?.abort();
}

async function listen() {
  const mine = (stream = new AbortController());
  let isElsewhere = false;
  heardAt = Date.now();
  try {
    const age = Math.max(1, Math.ceil((heardAt - asked) / 1000));
    const answer = await page.ask(`${page.stream}?age=${age}`, { signal: mine.signal });
    if (!answer.ok) soon(); // that says why
    const reader = answer.ok && answer.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ''; reader;) {
      const { value, done } = await reader.read();
      if (done) break;
      heardAt = Date.now();
      isLive = true;
      const lines = (rest + value).split('\n');
      rest = lines.pop();
      for (const line of lines) {
        if (line.startsWith('retry: ')) spread = Number(line.slice(7));
        if (line === 'event: moved') soon();
        if (line === 'event: elsewhere') isElsewhere = true; // this person has enough other pages open
      }
    }
  } catch {
    // it broke, or is not wanted any more
  }
  if (stream !== mine) return;
  hush();
  back = isElsewhere ? Infinity : Date.now() + Math.random() * spread;
}

// Somebody looks again, or the network is back; or nobody looks any more.
function wake() {
  hush();
  if (document.hidden || !page.from()) return;
  playMoments();
  look();
  listen();
}

function tick() {
  const now = Date.now();
  const isLate = now - beat > slept;
  beat = now;
  if (document.hidden || !page.from()) hush();
  else if (isLate || (stream && now - heardAt > silence)) wake();
  else {
    if (!stream && now >= back) listen();
    if (now >= next) look();
  }
}

// Keeps `part` up to date. from(): where it comes from, alone or in a page that names it (data-from); null while it shows
// something else. ask: as fetch. refused(answer): the reader may not see it any more. changed(): something is different.
export function keep(what) {
  page = what;
  next = Date.now() + 15_000;
  page.part.addEventListener('click', choose);
  unfold();
  playMoments();
  document.addEventListener('visibilitychange', wake);
  window.addEventListener('online', wake);
  window.addEventListener('pageshow', (event) => event.persisted && wake());
  window.addEventListener('focus', () => !stream && wake());
  setInterval(tick, pulse);
  tick();
}

// The part shows something that came by another way.
export function shows(answer, at) {
  tag = answer.headers.get('ETag');
  asked = at;
  next = at + 15_000;
  unfold();
  playMoments();
  tick();
}

const part = document.querySelector('[data-from]');
if (part) {
  let isLeaving = false; // by a form, which may sign out
  document.addEventListener('submit', (event) => {
    isLeaving = !event.defaultPrevented;
    if (isLeaving) rest();
  });
  window.addEventListener('pageshow', () => { isLeaving = false; });
  keep({
    part,
    stream: part.dataset.stream ?? '/dashboard/moves',
    from: () => (isLeaving ? null : part.dataset.from),
    ask: (path, options) => fetch(path, { redirect: 'manual', ...options }),
    refused: () => window.location.reload(), // signed out meanwhile, or it is gone
    changed: () => {},
  });
}
