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
const retryDelay = 2_000;
const maxPolls = 15; // while the diagnosis is pending
const reportInterval = 15_000;
const seekDelay = 1_500; // ms that a seek takes
const echoDelay = 500; // ms in which the player confirms a command
const maxSpeed = 4; // a position that moves faster has jumped
const nearEnd = 5; // seconds

// Telegram Web's frame has neither autoplay nor DRM to pass on. Only Chromium can tell; elsewhere any frame is suspect.
const isFrameLimited = document.featurePolicy ? !document.featurePolicy.allowsFeature('encrypted-media') : window.parent !== window;

const post = (url, fields, options) => fetch(url, { method: 'POST', body: new URLSearchParams(fields), ...options }).catch(() => null);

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

// The offer of help below the frame. `link` is the student's link to the player; null for a free lesson or a preview.
class Help {
  #timer = 0;
  #round = 0; // counts the questions to the site, so that a late response is dropped
  #lackedDevices = false;

  constructor(box, link) {
    Object.assign(this, { box, link, note: box.querySelector('[role=status]'), button: box.querySelector('[data-diagnose]') });
    this.button?.addEventListener('click', () => {
      this.button.disabled = true;
      this.#diagnose({});
    });
  }

  offerLater() {
    if (isFrameLimited) this.box.hidden = false;
    this.#timer ||= setTimeout(() => {
      this.box.hidden = false;
      if (this.link && this.#round === 0) this.#diagnose({ automatic: 1 });
    }, startTimeout);
  }

  withdraw() {
    clearTimeout(this.#timer);
    this.#round += 1;
    this.box.hidden = true;
  }

  async #diagnose(fields, polls = 1, round = (this.#round += 1)) {
    const isCurrent = () => round === this.#round && this.box.isConnected;
    if (!isCurrent()) return;
    const response = await post(this.link, fields);
    const diagnosis = response?.status === 200 ? await response.json() : null;
    if (!isCurrent()) return;
    if (response?.status === 202 && polls < maxPolls) {
      setTimeout(() => this.#diagnose(fields, polls + 1, round), retryDelay);
      return;
    }
    // The frame's link predates the new devices, or has expired. The page then has its poster again.
    if (this.#lackedDevices && (diagnosis ? !diagnosis.lacks_devices : response?.status === 404)) window.location.reload();
    this.#lackedDevices ||= diagnosis?.lacks_devices;
    if (this.#lackedDevices) setTimeout(() => this.#diagnose({ automatic: 1 }, 1, round), startTimeout);
    this.button.disabled = false;
    if (!fields.automatic) this.box.querySelector('[data-retry]').hidden = false;
    if (!diagnosis?.sentence) return;
    this.note.textContent = `${diagnosis.sentence} ${diagnosis.action}`;
    this.note.classList.toggle('error', diagnosis.is_failure);
  }
}

class Player {
  #meter = new PlaybackMeter();
  #last = { time: 0, duration: 0 }; // what the player has said about itself
  #seeker = null;
  #resuming = null; // the request for the resume position
  #reportedAt = 0;
  #fullscreenSetAt = 0;

  constructor(box) {
    const frame = box.querySelector('iframe');
    const link = box.querySelector('[data-diagnose]') && frame.getAttribute('src');
    Object.assign(this, { box, frame, link, help: new Help(box.querySelector('.playback-help'), link) });
    box.querySelector('[data-window]').addEventListener('click', () => this.#command('pause'));
    box.addEventListener('fullscreen-left', () => { // by Telegram's button, so the player's own still shows full screen
      this.#fullscreenSetAt = Date.now();
      this.#command('fullScreen');
    });
    if (!('autoplay' in box.dataset)) return;
    this.help.offerLater();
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
    this.#send();
  }

  // The phone was turned. The page is laid out again, and the browser may have scrolled the picture away.
  keepInView() {
    if (this.frame === document.activeElement || Date.now() - this.#last.movedAt < 3_000) this.#bringIntoView();
  }

  #bringIntoView() {
    this.frame.scrollIntoView({ block: 'nearest' });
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
    const form = this.box.querySelector('[data-confirm]'); // of a preview
    const response = form && await post(form.action, [...new FormData(form), ['witness', 'player']]);
    if (response?.ok) this.box.querySelector('[data-confirmed]').hidden = false;
  }
}

const players = new WeakMap(); // by their .playback
const forEachPlayer = (act) => document.querySelectorAll('.playback').forEach((box) => players.has(box) && act(players.get(box)));

function attachPlayers() {
  for (const box of document.querySelectorAll('.playback')) {
    const isParsed = box.querySelector('[data-window]') !== null;
    if (isParsed && !players.has(box)) players.set(box, new Player(box));
  }
}

new MutationObserver(attachPlayers).observe(document.body, { childList: true, subtree: true });
attachPlayers();
window.addEventListener('message', (message) => forEachPlayer((player) => player.receive(message)));
document.addEventListener('visibilitychange', () => document.hidden && forEachPlayer((player) => player.report()));
window.matchMedia('(orientation: landscape)').addEventListener('change', () => {
  requestAnimationFrame(() => forEachPlayer((player) => player.keepInView()));
});

// On the site, a player replaces its poster or a stalled player. Without this script the page reloads with it.
document.addEventListener('submit', async (event) => {
  const form = event.target;
  const place = form.closest('.playback, form.player');
  if (window.miniApp || !place || event.submitter?.name) return; // the other buttons open a window or a page
  event.preventDefault();
  if (place.ariaBusy) return; // a second link would end the first
  place.ariaBusy = 'true';
  const response = await post(form.action, new FormData(form), { headers: { Accept: 'application/json' } });
  const made = await response?.json().catch(() => null);
  if (!made?.html) window.location.reload(); // that says why
  else if (place.isConnected) place.outerHTML = made.html;
}, { capture: true });
