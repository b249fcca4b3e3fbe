// Keeps a visible page up to date. The server signals changes with empty server-sent events; the fragment is then
// fetched again, and only the differences are applied, so focus, scroll, selection and a playing video are preserved.
// A hidden page holds no stream, and refreshes as soon as it is visible again. Without this script a reload does the
// same.
const tickInterval = 1_000; // ms
const debounceDelay = 100; // simultaneous changes cause one refresh
const streamTimeout = 45_000; // the server sends a heartbeat every 20 s
const sleepThreshold = 5_000; // a tick this late means that the machine was asleep

const announcer = document.querySelector('#announcer'); // live region for screen readers
let page = null; // see keepUpdated()
let etag = null; // of what is shown
let requestedAt = performance.timeOrigin; // when that was asked for
let stream = null;
let isLive = false; // the stream is connected
let lastMessageAt = 0; // on the stream
let reconnectJitter = 1_000; // spreads reconnects: after a restart thousands of pages reconnect at once
let reconnectAt = 0; // when this page reconnects
let nextRefreshAt = 0; // the next periodic refresh, which keeps displayed times current
let lastTickAt = Date.now();
let timer = 0;
let inFlight = null; // aborts the refresh in flight
let missed = false; // something changed during the refresh

// ---- Rendering ----

// Modules that the reader collapsed or opened, as long as this tab lives: id -> open.
const chosen = new Map((() => {
  try {
    return JSON.parse(sessionStorage.getItem('modules') ?? '[]');
  } catch {
    return []; // storage may be blocked in a third-party frame
  }
})());

function rememberToggle(event) {
  const module = event.target.closest('summary')?.parentElement;
  if (!module) return;
  chosen.set(module.id, !module.open); // it is about to change
  try {
    sessionStorage.setItem('modules', JSON.stringify([...chosen]));
  } catch {
    // as above
  }
}

function restoreToggles() {
  for (const [id, open] of chosen) {
    const module = document.getElementById(id);
    if (module) module.open = open;
  }
}

const keyOf = (node) => node.id || node.dataset?.lesson || node.getAttribute?.('aria-labelledby') || '';
const isLock = (node) => node.matches?.('.unlock'); // the animated padlock, which only animateUnlock() adds and removes
const isSameNode = (one, other) => one.nodeName === other.nodeName && keyOf(one) === keyOf(other) && !isLock(one);
// An update never collapses an open <details>, nor changes one that the reader has toggled.
const isUserControlled = (node, name) => name === 'open' && (node.open || chosen.has(node.id));

// A form with unsent input is preserved until it is submitted.
const isChanged = (field) => (['checkbox', 'radio'].includes(field.type) ? field.checked !== field.defaultChecked
  : 'defaultValue' in field && field.value !== field.defaultValue);
const isDirtyForm = (node) => node.nodeName === 'FORM' && [...node.elements].some(isChanged);

// Updates `old` to match `now`, without touching equal nodes.
function morph(old, now) {
  if (old.isEqualNode(now) || isDirtyForm(old)) return;
  if (old.nodeType !== Node.ELEMENT_NODE) {
    old.data = now.data;
    return;
  }
  for (const { name } of [...old.attributes]) {
    if (!now.hasAttribute(name) && !isUserControlled(old, name)) old.removeAttribute(name);
  }
  for (const { name, value } of now.attributes) {
    if (old.getAttribute(name) !== value && !isUserControlled(old, name)) old.setAttribute(name, value);
  }
  morphChildren(old, now);
}

// An iframe reloads when it is moved in the DOM. So the elements around a player stay where they are, as long as `now`
// offers its video, and only what is between them is updated.
const isPlayer = (node) => node.matches?.('.playback');
const offersVideo = (node) => node.matches?.('.playback, .player:not(.closed)');
const isCounterpart = (kept, child) => (isPlayer(kept) ? offersVideo(child)
  : isSameNode(kept, child) && [...child.querySelectorAll('.player')].some(offersVideo));

function morphChildren(old, now) {
  let from = old.firstChild;
  const children = [...now.childNodes];
  for (const kept of [...old.children].filter((one) => isPlayer(one) || one.querySelector('.playback'))) {
    const index = children.findIndex((child) => isCounterpart(kept, child));
    if (index < 0) continue;
    morphRange(old, from, kept, children.splice(0, index));
    const counterpart = children.shift();
    if (!isPlayer(kept)) morph(kept, counterpart);
    from = kept.nextSibling;
  }
  morphRange(old, from, null, children);
}

// Updates the children of `old` from `first` up to `end` to match `children`.
function morphRange(old, first, end, children) {
  let at = first;
  const drop = () => {
    const gone = at;
    at = at.nextSibling;
    if (!isLock(gone)) gone.remove();
  };
  for (const child of children) {
    if (keyOf(child)) {
      let twin = at;
      while (twin !== end && !isSameNode(twin, child)) twin = twin.nextSibling;
      while (twin !== end && at !== twin) drop();
    } else while (at?.nodeType === Node.TEXT_NODE && child.nodeType !== Node.TEXT_NODE) drop(); // a blank between tags
    if (at !== end && isSameNode(at, child)) {
      morph(at, child);
      at = at.nextSibling;
    } else old.insertBefore(child, at);
  }
  while (at !== end) drop();
}

const lessons = () => [...page.part.querySelectorAll('[data-lesson]')];

const mayAnimate = () => window.matchMedia('(prefers-reduced-motion: no-preference)').matches;

// ---- The animation of a lock that opens ----

// Milestones that this browser has shown as not yet reached, so that each animation plays once, even after returning
// from Stepik to a new page.
let unreached = new Set();

function loadUnreached() {
  try {
    unreached = new Set(JSON.parse(localStorage.getItem('awaited') ?? '[]'));
  } catch {
    // storage is blocked: keep the state in memory
  }
}

function saveUnreached() {
  try {
    localStorage.setItem('awaited', JSON.stringify([...unreached]));
  } catch {
    // as above
  }
}

function animateUnlock(host) {
  const lock = Object.assign(document.createElement('span'), { className: 'unlock', ariaHidden: 'true' });
  lock.innerHTML = '<svg viewBox="0 0 24 24"><path d="M8 11V8a4 4 0 0 1 8 0v3"/><rect x="5.5" y="10.5" width="13" height="9.5" rx="2"/></svg>';
  host.append(lock);
  Promise.allSettled(lock.getAnimations({ subtree: true }).map((one) => one.finished)).then(() => lock.remove());
}

function playAnimations() {
  const all = [...page.part.querySelectorAll('[data-lesson], [data-moment]')];
  const nameOf = (one) => one.dataset.moment ?? one.dataset.lesson;
  const isReached = (one) => 'reached' in one.dataset || one.dataset.state === 'open';
  if (all.length === 0 || document.hidden) return;
  loadUnreached();
  const due = all.filter((one) => isReached(one) && unreached.has(nameOf(one)));
  for (const one of all) unreached[isReached(one) ? 'delete' : 'add'](nameOf(one));
  saveUnreached();
  if (!mayAnimate()) return;
  const hosts = new Set();
  for (const one of due) {
    [...one.querySelectorAll('.line'), ...page.part.querySelectorAll(`[data-of="${nameOf(one)}"]`)].forEach((host) => hosts.add(host));
  }
  hosts.forEach(animateUnlock);
}

// A video was unlocked while the page was visible.
function announce(lesson) {
  const name = lesson.querySelector('.title') ?? document.querySelector('h1');
  document.title = `▶ ${name.textContent}`;
}

const finished = () => [...page.part.querySelectorAll('.card.finished')];

// The last lesson of a course was passed.
function celebrateCompletion(card) {
  if (!mayAnimate()) return;
  card.animate({ transform: ['none', 'scale(1.04)', 'none'] }, { duration: 900, easing: 'ease-in-out' });
}

const announcementFor = (lesson) => lesson.dataset.says
  ?? `${lesson.querySelector('.title').textContent}: ${lesson.querySelector('.icon').getAttribute('aria-label')}.`;

function render(html) {
  const before = new Map(lessons().map((lesson) => [lesson.dataset.lesson, lesson.dataset.state]));
  const wasFinished = finished().map((card) => card.id);
  const focused = page.part.contains(document.activeElement) ? document.activeElement.id : '';
  const whole = new DOMParser().parseFromString(html, 'text/html');
  morphChildren(page.part, whole.querySelector('[data-from]') ?? whole.body);
  if (focused && document.activeElement?.id !== focused) document.getElementById(focused)?.focus({ preventScroll: true });
  page.changed();
  playAnimations();
  const moved = lessons().filter((lesson) => (before.get(lesson.dataset.lesson) ?? lesson.dataset.state) !== lesson.dataset.state);
  const won = finished().filter((card) => !wasFinished.includes(card.id));
  if (moved.length + won.length === 0) return;
  announcer.textContent = [...won.map((card) => card.querySelector('.finish').textContent), ...moved.map(announcementFor)].join(' ');
  won.forEach(celebrateCompletion);
  moved.filter((lesson) => lesson.dataset.state === 'open').forEach(announce);
}

// ---- Refresh scheduling ----

const isUnlocking = () => page.part.querySelector('[data-updating]')?.dataset.updating === 'true';
// Waiting for an external result that no stream reports, such as a bank payment.
const awaitsExternal = () => page.part.querySelector('[data-waits]') !== null;

export async function refresh() {
  const from = page.from();
  if (!from || document.hidden) return;
  missed = inFlight !== null; // the response in flight may predate the change
  if (inFlight) return;
  inFlight = new AbortController();
  const at = Date.now();
  try {
    const response = await page.ask(from, { headers: etag ? { 'If-None-Match': etag } : {}, signal: inFlight.signal });
    const html = response.status === 200 ? await response.text() : '';
    if (from === page.from()) {
      if (response.status === 200 || response.status === 304) requestedAt = at;
      else if (response.status < 500 && response.status !== 429) page.refused(response);
      if (html) {
        etag = response.headers.get('ETag');
        render(html);
      }
    }
  } catch {
    // not reachable for the moment, or not wanted any more
  }
  inFlight = null;
  // Without a working stream, a page that is waiting for something polls often.
  const pollsOften = awaitsExternal() || (!isLive && isUnlocking());
  nextRefreshAt = Date.now() + (pollsOften ? 3_000 : isLive ? 15_000 + 3 * reconnectJitter : 20_000);
  if (missed) scheduleRefresh();
}

function scheduleRefresh() {
  timer ||= setTimeout(() => {
    timer = 0;
    refresh();
  }, debounceDelay);
}

function closeStream() {
  stream?.abort();
  stream = null;
  isLive = false;
}

// The page is about to show something else: cancels its requests in flight.
export function suspend() {
  closeStream();
  inFlight?.abort();
}

async function openStream() {
  const mine = (stream = new AbortController());
  let isReplaced = false;
  lastMessageAt = Date.now();
  try {
    const age = Math.max(1, Math.ceil((lastMessageAt - requestedAt) / 1000));
    const response = await page.ask(`${page.stream}?age=${age}`, { signal: mine.signal });
    if (!response.ok) scheduleRefresh(); // the refresh shows the error
    const reader = response.ok && response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let unfinishedLine = ''; reader;) {
      const { value, done } = await reader.read();
      if (done) break;
      lastMessageAt = Date.now();
      isLive = true;
      const lines = (unfinishedLine + value).split('\n');
      unfinishedLine = lines.pop();
      for (const line of lines) {
        if (line.startsWith('retry: ')) reconnectJitter = Number(line.slice(7));
        if (line === 'event: changed') scheduleRefresh();
        if (line === 'event: replaced') isReplaced = true; // this person has enough other pages open
      }
    }
  } catch {
    // it broke, or is not wanted any more
  }
  if (stream !== mine) return;
  closeStream();
  reconnectAt = isReplaced ? Infinity : Date.now() + Math.random() * reconnectJitter;
}

// Called when the page's visibility changes or the network is back.
function wake() {
  closeStream();
  if (document.hidden || !page.from()) return;
  playAnimations();
  refresh();
  openStream();
}

function tick() {
  const now = Date.now();
  const isLate = now - lastTickAt > sleepThreshold;
  lastTickAt = now;
  if (document.hidden || !page.from()) closeStream();
  else if (isLate || (stream && now - lastMessageAt > streamTimeout)) wake();
  else {
    if (!stream && now >= reconnectAt) openStream();
    if (now >= nextRefreshAt) refresh();
  }
}

// Keeps the element `part` up to date, and listens for changes at the URL `stream`. from() returns the URL of its
// fragment, or of a page that contains it (data-from), or null to pause updates. ask() is like fetch().
// refused(response) is called on a 4xx status or a redirect, and changed() after each update.
export function keepUpdated(options) {
  page = options;
  nextRefreshAt = Date.now() + 15_000;
  page.part.addEventListener('click', rememberToggle);
  restoreToggles();
  playAnimations();
  document.addEventListener('visibilitychange', wake);
  window.addEventListener('online', wake);
  window.addEventListener('pageshow', (event) => event.persisted && wake());
  window.addEventListener('focus', () => !stream && wake());
  setInterval(tick, tickInterval);
  tick();
}

// Records that the fragment was rendered by other code.
export function markRendered(response, at) {
  etag = response.headers.get('ETag');
  requestedAt = at;
  nextRefreshAt = at + 15_000;
  restoreToggles();
  playAnimations();
  tick();
}

const part = document.querySelector('[data-from]');
if (part) {
  let isLeaving = false; // by a form, which may sign out
  document.addEventListener('submit', (event) => {
    isLeaving = !event.defaultPrevented && event.submitter?.formTarget !== '_blank';
    if (isLeaving) suspend();
  });
  window.addEventListener('pageshow', () => { isLeaving = false; });
  keepUpdated({
    part,
    stream: part.dataset.stream ?? '/dashboard/updates',
    from: () => (isLeaving ? null : part.dataset.from),
    ask: (path, options) => fetch(path, { redirect: 'manual', ...options }),
    refused: () => window.location.reload(), // signed out meanwhile, or it is gone
    changed: () => {},
  });
}
