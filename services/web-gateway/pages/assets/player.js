// Talks to Boomstream's player in each frame of templates/player_frame.part.html, by the messages of
// boomstream.com/documentation/api/player-api.
//
// Only a position that advances is playback: a locked player may post other messages, too. Playback is reported to the
// site, so that the video resumes on any device, and the author learns when videos do not start. A player that has not
// started gets an offer of help, because the browser may only have blocked autoplay.
//
// A player says `loaded` only once, and a module could run later than that. So a page that may come with its frame loads
// this file as a classic script before the frame. The file must stay free of import and export.
const startTimeout = 10_000; // ms
const retryDelay = 1_000;
const requestTimeout = 8_000;
const maxPolls = 30; // while the diagnosis is pending
const maxPollsBeforeRetry = 4;
const reportInterval = 15_000;
const seekDelay = 1_500; // ms that a seek takes
const echoDelay = 500; // ms in which the player confirms a command
const maxSpeed = 4; // a position that moves faster has jumped
const nearEnd = 5; // seconds

// Telegram Web's frame has neither autoplay nor DRM to pass on. Only Chromium can tell; elsewhere any frame is suspect.
const isFrameLimited = document.featurePolicy ? !document.featurePolicy.allowsFeature('encrypted-media') : window.parent !== window;

const post = (url, fields, options) => fetch(url, { method: 'POST', body: new URLSearchParams(fields), ...options }).catch(() => null);

const pause = (delay) => new Promise((resolve) => { setTimeout(resolve, delay); });
const randomHex = (bytes) => Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) => byte.toString(16).padStart(2, '0')).join('');

// Once the video has needed a separate window in this browser, each poster offers that window, until a video plays in
// an iframe.
const needsWindow = () => 'needsWindow' in document.documentElement.dataset;
function setNeedsWindow(isNeeded) {
  document.documentElement.toggleAttribute('data-needs-window', isNeeded);
  try {
    localStorage[isNeeded ? 'setItem' : 'removeItem']('needs-window', '1');
  } catch {
    // storage may be blocked in a third-party frame
  }
}

try {
  if (localStorage.getItem('needs-window')) setNeedsWindow(true);
} catch {
  // as above
}

// Posts the form of "Watch" straight into the frame, which the response leads on to the player. That takes one round trip.
// We cannot read that response, so we choose the secret of the link by which the player then reports. Returns the link.
function postIntoFrame(form, frame) {
  const root = window.miniApp ? '/app' : '';
  const secret = randomHex(32);
  const fields = { ...Object.fromEntries(new FormData(form)), link: secret, ...(window.miniApp && { token: window.miniApp.token() }) };
  const carrier = Object.assign(document.createElement('form'), { method: 'post', action: root + form.getAttribute('action'), target: frame.name });
  for (const [name, value] of Object.entries(fields)) carrier.append(Object.assign(document.createElement('input'), { type: 'hidden', name, value }));
  document.body.append(carrier);
  carrier.submit();
  carrier.remove();
  return `${root}/play/${secret}`;
}

// Measures the time in which the position advances. A seek moves it once, so only a second step in a row counts.
class PlaybackMeter {
  played = 0; // ms
  #previous = null;
  #steps = 0;

  interrupt() {
    this.#previous = null;
    this.#steps = 0;
  }

  add(time) {
    if (time === this.#previous?.time) return;
    const at = Date.now();
    const elapsed = at - this.#previous?.at;
    const step = time - this.#previous?.time;
    this.#steps = step > 0 && step <= 1 + (maxSpeed * elapsed) / 1000 ? this.#steps + 1 : 0;
    if (this.#steps >= 2) this.played += Math.min(elapsed, reportInterval); // a device that slept has played nothing
    this.#previous = { time, at };
  }
}

// Seeks to the resume position. Boomstream's documentation used to say seconds and now says percent: the resulting
// position shows which applies, or that the player was not ready. Stops if the viewer has seeked elsewhere.
class Seeker {
  #attempts = 0;
  #since = 0;

  constructor(seek, target, duration) {
    Object.assign(this, { seek, target, percent: (100 * target) / duration });
    this.#attempt(this.percent);
  }

  // Takes the player's position, and returns whether there is nothing more to do.
  isDone(time) {
    if (Date.now() - this.#since < seekDelay) return false;
    const isNear = (position) => Math.abs(time - position) < 5;
    if (isNear(this.target) || this.#attempts === 3) return true;
    if (isNear(this.percent) && (this.#attempts > 1 || !isNear(0))) this.#attempt(this.target);
    else if (isNear(0)) this.#attempt(this.percent);
    else return true;
    return false;
  }

  #attempt(position) {
    this.#attempts += 1;
    this.#since = Date.now();
    this.seek(position);
  }
}

// The help beside the frame: one sentence, and one filled button that does what it recommends. `link` is the student's link
// to the player; null for a free lesson or a preview.
class Help {
  #timer = 0;
  #isOver = false;
  #diagnosis = {}; // the site's last answer, or what this page has seen
  #hasLeft = false; // the student has opened the video in a separate window
  isLoaded = false; // the player has a video, so the browser may only have blocked autoplay

  constructor(box, link) {
    Object.assign(this, { box, link, note: box.querySelector('[role=status]') });
    box.querySelector('[data-window]').addEventListener('click', () => {
      if (link && !this.#diagnosis.is_failure) setNeedsWindow(true);
      this.#hasLeft = true;
      setTimeout(() => this.#show()); // the button must not move under the press
    });
    if ('stays' in box.dataset) this.#show();
  }

  offerLater() {
    if (this.#timer || this.#isOver) return;
    if (isFrameLimited) this.#show();
    this.#timer = setTimeout(() => (this.link ? this.#diagnose() : this.#show()), startTimeout);
  }

  // Shows a cause that the page has detected itself, such as a lost connection.
  fail(sentence) {
    this.#stop();
    this.#diagnosis = { sentence, remedy: 'retry', is_failure: true };
    this.#show();
  }

  failUntilOnline() {
    this.fail(this.note.dataset.saysOffline);
    window.addEventListener('online', () => {
      this.#diagnosis = {};
      this.#show();
    }, { once: true });
  }

  withdraw() {
    this.#stop();
    this.box.hidden = !('stays' in this.box.dataset);
  }

  // The student's own request for a repair goes first at Boomstream, so it is worth a short wait.
  async repair() {
    this.#stop();
    for (let polls = 0; this.link && polls < maxPollsBeforeRetry && (await this.#ask({}))?.status === 202; polls += 1) await pause(retryDelay);
  }

  #stop() {
    clearTimeout(this.#timer);
    this.#isOver = true;
  }

  #ask(fields) {
    return post(this.link, fields, { signal: AbortSignal.timeout?.(requestTimeout) });
  }

  async #diagnose(polls = 1) {
    const response = await this.#ask({ automatic: 1 });
    const answer = response?.status === 200 ? await response.json().catch(() => null) : null;
    if (this.#isOver) return;
    this.#diagnosis = response ? answer ?? {} : { sentence: this.note.dataset.saysOffline, remedy: 'retry', is_failure: true };
    this.#show();
    if (response?.status === 202 && polls < maxPolls) this.#timer = setTimeout(() => this.#diagnose(polls + 1), retryDelay);
    // Poll until the network or a device is available.
    else if (!response || answer?.lacks_devices) this.#timer = setTimeout(() => this.#diagnose(), startTimeout);
  }

  #chooseAdvice() {
    const { sentence, remedy, is_failure: isFailure } = this.#diagnosis;
    const { saysContact, saysWindow, saysLoaded, saysRetry } = this.note.dataset;
    if (isFailure) return [sentence, remedy];
    if (this.#hasLeft && saysContact) return [saysContact, 'contact'];
    if (remedy === 'window') return [sentence, remedy];
    if (!saysRetry || isFrameLimited || needsWindow()) return [saysWindow, 'window'];
    return [this.isLoaded ? saysLoaded : sentence ?? saysRetry, 'retry'];
  }

  #show() {
    const [sentence, remedy] = this.#chooseAdvice();
    if (!this.box.hidden && sentence === this.note.textContent) return;
    const { top, bottom } = this.box.parentElement.getBoundingClientRect();
    this.box.hidden = false;
    this.note.textContent = sentence;
    this.note.classList.toggle('error', Boolean(this.#diagnosis.is_failure));
    for (const button of this.box.querySelectorAll('button, .button')) button.classList.toggle('plain', !(remedy in button.dataset));
    this.box.querySelector(`[data-${remedy}]`).hidden = false;
    // Not if the reader has scrolled away.
    if (bottom > 0 && top < window.innerHeight) this.box.parentElement.scrollIntoView({ block: 'nearest' });
  }
}

class Player {
  #meter = new PlaybackMeter();
  #last = { time: 0, duration: 0 }; // what the player has said about itself
  #seeker = null;
  #resuming = null; // the request for the resume position
  #reportedAt = 0;
  #fullscreenSetAt = 0;

  // `form`: the "Watch" that asks for the video; none where the frame has come with its address.
  constructor(box, form) {
    const frame = box.querySelector('iframe');
    const isEarned = box.querySelector('[data-retry]') !== null;
    const link = form ? navigator.onLine && postIntoFrame(form, frame) : isEarned && frame.getAttribute('src');
    Object.assign(this, { box, frame, link, blank: box.cloneNode(true), help: new Help(box.querySelector('.playback-help'), link) });
    frame.addEventListener('load', () => { // our own page instead of the player: the help says the same, and has the buttons
      const message = frame.contentDocument?.querySelector('.in-frame p');
      if (!message) return;
      this.help.fail(message.textContent);
      frame.hidden = true;
    });
    box.querySelector('[data-window]').addEventListener('click', () => this.#command('pause'));
    box.addEventListener('fullscreen-left', () => { // by Telegram's button, so the player's own still shows full screen
      this.#fullscreenSetAt = Date.now();
      this.#command('fullScreen');
    });
    if (!('autoplay' in box.dataset)) return;
    if (isEarned && !link) this.help.failUntilOnline();
    else this.help.offerLater();
    this.#bringIntoView();
    if (document.readyState === 'complete') frame.focus({ preventScroll: true }); // it has replaced the button
  }

  receive({ source, origin, data }) {
    if (source !== this.frame.contentWindow || !this.box.dataset.origins.split(' ').includes(origin)) return;
    if (typeof data?.method !== 'string') return;
    Object.assign(this.#last, { origin, code: data.code ?? this.#last.code });
    if (data.method === 'fullScreen') {
      const isEcho = Date.now() - this.#fullscreenSetAt <= echoDelay;
      this.#fullscreenSetAt = 0; // the next message is a press
      if (!isEcho) window.miniApp?.setFullscreen(data.event === 'requestFullscreen' ? this.box : null);
    }
    if (!['loaded', 'play', 'time', 'pause', 'stop'].includes(data.method)) return;
    for (const name of ['time', 'duration']) this.#last[name] = Number.isFinite(Number(data[name])) ? Number(data[name]) : this.#last[name];
    if (data.method === 'loaded') this.#start();
    else if (data.method === 'play' || data.method === 'time') this.#advance();
    else {
      this.#meter.interrupt();
      this.report();
    }
    // The stylesheet moves the next lesson up to a frame whose video has ended.
    if (data.method === 'stop') this.box.toggleAttribute('data-ended', !(this.#last.time < this.#last.duration - nearEnd));
    if (data.method !== 'play') return;
    this.box.removeAttribute('data-ended');
    forEachPlayer((other) => other !== this && other.#command('pause')); // a lesson may have several videos
  }

  // Reports are cumulative, so a lost one does no harm.
  async report() {
    if (!this.link || this.#meter.played === 0) return;
    this.#reportedAt = Date.now();
    await this.#resuming; // else the first seconds would replace the resume position
    await this.#send();
  }

  // The player was removed from the page. After the last report the Mini App refreshes its view, which may show the
  // resume position.
  async close() {
    this.help.withdraw();
    await this.report();
    if (this.#meter.played > 0) window.miniApp?.refresh();
  }

  // The phone was rotated. The page is laid out again, and the browser may have scrolled the picture away.
  keepInView() {
    const { top, bottom } = this.box.getBoundingClientRect();
    const isHelpSeen = !this.help.box.hidden && bottom > 0 && top < window.innerHeight;
    if (isHelpSeen || this.frame === document.activeElement || Date.now() - this.#last.movedAt < 3_000) this.#bringIntoView();
  }

  #bringIntoView() {
    (this.help.box.hidden ? this.frame : this.box).scrollIntoView({ block: 'nearest' });
  }

  #command(action, data) {
    const { origin, code } = this.#last;
    if (origin) this.frame.contentWindow?.postMessage({ code, method: 'action', action, data }, origin);
  }

  #send() {
    const position = Math.floor(this.#seeker?.target ?? this.#last.time);
    const fields = { played: Math.ceil(this.#meter.played / 1000), position, length: Math.round(this.#last.duration) };
    return post(`${this.link}/watched`, fields, { keepalive: true, credentials: 'omit' });
  }

  #start() {
    this.help.isLoaded = this.#last.duration > 0;
    if ('autoplay' in this.box.dataset) this.#command('play');
    if (this.link) this.#resuming = this.#resume();
  }

  async #resume() {
    const response = await this.#send();
    const target = response?.ok ? (await response.json()).go_on_at : 0;
    const seek = (position) => {
      this.#meter.interrupt();
      this.#command('seek', position);
    };
    if (target > 0 && target < this.#last.duration) this.#seeker = new Seeker(seek, target, this.#last.duration);
  }

  #advance() {
    const hadPlayed = this.#meter.played > 0;
    this.#last.movedAt = Date.now();
    this.#meter.add(this.#last.time);
    if (this.#seeker?.isDone(this.#last.time)) this.#seeker = null;
    if (this.#meter.played === 0) this.help.offerLater();
    else if (!hadPlayed) this.#confirm();
    if (Date.now() - this.#reportedAt > reportInterval) this.report();
  }

  async #confirm() {
    this.help.withdraw();
    for (const outdated of document.querySelectorAll('[data-silent]')) outdated.remove();
    if (this.link) setNeedsWindow(false);
    const form = this.box.querySelector('[data-confirm]'); // of a preview
    const response = form && await post(form.action, [...new FormData(form), ['confirmed_by', 'player']]);
    if (response?.ok) this.box.querySelector('[data-confirmed]').hidden = false;
  }
}

const players = new Map(); // by their .playback
const forEachPlayer = (act) => players.forEach(act);

// `place` is a poster, or a player that has not started.
function startPlayer(place, form) {
  const box = document.importNode(players.get(place)?.blank ?? place.parentElement.querySelector('template').content.firstElementChild, true);
  const frame = box.querySelector('iframe');
  frame.removeAttribute('src');
  frame.name = randomHex(8);
  box.querySelector('[name=csrf]').value = form.elements.csrf.value; // live updates do not reach a template
  place.replaceWith(box);
  players.set(box, new Player(box, form));
  window.miniApp?.syncButtons();
}

// A video on another page of the site is named in that page's URL fragment. syncPlayers() starts it once its poster is
// parsed.
const wantedPart = () => /^#play-(\d+)$/.exec(window.location.hash)?.[1];
function playOnOtherPage(form) {
  window.location.assign(`${form.dataset.view}#play-${form.elements.part.value}`);
}

function sayOffline(form) {
  if (form.nextElementSibling?.matches('.error')) return;
  const note = Object.assign(document.createElement('p'), { className: 'error', role: 'alert', textContent: form.dataset.saysOffline });
  form.after(note);
  note.scrollIntoView({ block: 'nearest' });
  window.addEventListener('online', () => note.remove(), { once: true });
}

function syncPlayers() {
  for (const [box, player] of players) if (!box.isConnected && players.delete(box)) player.close();
  for (const box of document.querySelectorAll('.playback')) {
    const isParsed = box.nextSibling !== null || document.readyState !== 'loading';
    if (isParsed && !players.has(box)) players.set(box, new Player(box));
  }
  const part = wantedPart();
  if (!part || !document.querySelector('#lesson-header')) return;
  window.history.replaceState(null, '', `#part-${part}`); // a reload starts nothing
  document.querySelector(`#poster-${part}`)?.requestSubmit();
}

// Without this script, the forms lead to the lesson's page with the player in it.
document.addEventListener('submit', async (event) => {
  const { target: form, submitter } = event;
  const place = form.closest('.playback, form.player');
  if (submitter?.name || !(place || form.dataset.view)) return; // named buttons open a window or a page
  if (!place && window.miniApp && navigator.onLine) return; // the app changes its own views
  event.preventDefault();
  event.stopPropagation();
  if (!place) (navigator.onLine ? playOnOtherPage : sayOffline)(form);
  else if (place === form) {
    // An iframe that fails would still use up one of the student's devices.
    if (submitter || !needsWindow()) startPlayer(place, form);
  } else if (!place.ariaBusy) {
    place.ariaBusy = 'true';
    await players.get(place).help.repair();
    if (place.isConnected) startPlayer(place, form);
  }
}, { capture: true });

new MutationObserver(syncPlayers).observe(document.body, { childList: true, subtree: true });
syncPlayers();
window.addEventListener('message', (message) => forEachPlayer((player) => player.receive(message)));
document.addEventListener('visibilitychange', () => document.hidden && forEachPlayer((player) => player.report()));
window.matchMedia('(orientation: landscape)').addEventListener('change', () => {
  requestAnimationFrame(() => forEachPlayer((player) => player.keepInView()));
});
