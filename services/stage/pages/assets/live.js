// The player of a live stream and of its recording: holds the token, and says why there is no video.
//
// Events on `document`. It sends `live-token`: detail.base is the URL with the token, or null when the viewing has
// ended; the element [data-live] has the same in data-base. It listens for `live-batch`, whose detail has the stream's
// state, and `live-refused`, whose detail.base an edge has rejected.
const sleep = (ms) => new Promise((done) => { setTimeout(done, ms); });
const request = (path, options) => (window.miniApp ? window.miniApp.request(`/app${options ? '' : '/parts'}${path}`, options)
  : fetch(path, { redirect: 'manual', ...options }));

// The page's token (handlers/playback_auth/routes.hpp). changed() is called for each response.
export class ViewingSession {
  base = null;
  response = null;
  #token = '';
  #pending = null;
  #requestedAt = 0;
  #backoff = 0;

  constructor(path, csrf, signal, changed) {
    Object.assign(this, { path, csrf, signal, changed });
  }

  // An edge has rejected `url`. A request that was in flight with an older token is ignored.
  handleDenied(url) {
    return this.base && url.startsWith(this.base) ? this.requestToken() : this.#pending;
  }

  requestToken(takesOver = false) {
    this.#pending ??= this.#requestWithRetry(takesOver).finally(() => { this.#pending = null; });
    return this.#pending;
  }

  async #requestWithRetry(takesOver) {
    for (let hasResponse = false; !hasResponse;) {
      // The first request is immediate. Retries back off, because tokens are rate limited.
      const isRepeated = Date.now() - this.#requestedAt < 10_000;
      this.#backoff = isRepeated ? Math.min(2 * this.#backoff + 250, 8_000) : 0;
      await sleep(takesOver && this.response ? 0 : this.#backoff);
      if (this.signal.aborted) return;
      const response = await this.#send(takesOver);
      this.#requestedAt = Date.now();
      if (this.signal.aborted) return;
      this.response = response;
      if (response) {
        this.base = response.base ?? null;
        this.#token = response.token ?? this.#token;
        this.changed();
      }
      hasResponse = response && response.verdict !== 'rate_limited';
    }
  }

  // Returns null if the site cannot respond now.
  async #send(takesOver) {
    const body = new URLSearchParams({ csrf: this.csrf, token: this.#token, ...(takesOver && { take_over: 1 }) });
    try {
      const reply = await request(this.path, { method: 'POST', body, signal: AbortSignal.timeout?.(20_000) });
      if (reply.ok) return await reply.json();
      return reply.status >= 500 || reply.status === 429 ? null : { verdict: 'signed_out' };
    } catch {
      return null;
    }
  }
}

// What the server renders differently once the stream is over, is open again, or has got its recording.
const renderKey = (box) => [box?.dataset.state === 'ended', box?.dataset.recording, box?.dataset.coming].join();

class Player {
  #isPlaying = false;
  #isPaused = false;
  #isLeaving = false;
  #recording = null;
  #viewers = 0;

  constructor(box, modules, signal) {
    const root = box.closest('[data-live]');
    const video = box.querySelector('video');
    Object.assign(this, { box, root, video, modules, signal, state: box.dataset.state });
    this.viewing = new ViewingSession(`/live/${root.dataset.live}/token`, box.dataset.csrf, signal, () => this.#tokenChanged());
    this.picture = new modules.LivePlayback(modules.Hls, video, this.viewing, {
      isExpected: () => this.state !== 'interrupted',
      onPlayingChange: (is) => {
        if (is === this.#isPlaying) return;
        this.#isPlaying = is;
        this.#update();
      },
    });
    video.muted = !box.dataset.recording;
    modules.countDown(box.querySelector('.live-countdown'), Number(box.dataset.now), Number(box.dataset.starts), signal);
    this.#listen();
    this.#update();
    if (this.state === 'ended') this.#awaitChange();
    const hasOpenChat = root.querySelector('[data-rule=closed][hidden]');
    if (this.state !== 'ended' || box.dataset.recording || !root.dataset.path || hasOpenChat) this.viewing.requestToken();
  }

  #listen() {
    const { box, video, signal } = this;
    const on = (target, type, listener) => target.addEventListener(type, listener, { signal });
    on(document, 'live-batch', ({ detail }) => {
      this.state = detail.state;
      this.#viewers = detail.viewers || this.#viewers;
      this.#update();
    });
    on(document, 'live-refused', ({ detail }) => this.viewing.handleDenied(detail.base));
    for (const type of ['online', 'offline']) on(window, type, () => this.#update());
    on(video, 'volumechange', () => this.#update());
    for (const type of ['play', 'pause']) {
      on(video, type, () => {
        this.#isPaused = video.paused && !video.ended && !video.error && this.#isLive();
        this.#update();
      });
    }
    // In Telegram's apps the video's own button does nothing.
    on(box.querySelector('.live-fullscreen'), 'click', () => window.miniApp.setFullscreen(box));
    on(box.querySelector('.live-sound'), 'click', () => {
      video.muted = false;
      video.focus();
    });
    on(box.querySelector('[data-take-over]'), 'click', () => {
      video.muted = false;
      this.viewing.requestToken(true);
    });
    box.querySelector('[data-sound-check]').hidden = false;
    on(box.querySelector('[data-sound-check]'), 'click', () => {
      this.modules.checkSound(video);
      box.querySelector('[data-after-check]').hidden = false;
    });
    signal.addEventListener('abort', () => {
      this.#stop();
      document.dispatchEvent(new CustomEvent('live-token', { detail: { base: null } }));
    });
  }

  #isLive() {
    return this.state === 'live' || this.state === 'interrupted' || (this.state === 'rehearsal' && 'staff' in this.box.dataset);
  }

  #tokenChanged() {
    const { base } = this.viewing;
    if (base) this.root.dataset.base = base;
    else delete this.root.dataset.base;
    if (['ended', 'cancelled'].includes(this.viewing.response.verdict)) this.state = 'ended';
    document.dispatchEvent(new CustomEvent('live-token', { detail: { base } }));
    if (!base) this.#stop();
    this.#update();
  }

  #stop() {
    this.#recording?.stop();
    this.#recording = null;
    this.picture.stop();
    this.#isPlaying = false;
    this.#isPaused = false;
  }

  #update() {
    const { box, viewing } = this;
    const isDraining = this.state === 'ended' && this.#isPlaying && !this.#isPaused; // the video is some seconds behind
    if (box.dataset.recording) {
      if (viewing.base) this.#recording ??= new this.modules.Recording(this.modules.Hls, this.video, viewing, box.dataset.recording, this.root.dataset.live);
    } else if (viewing.base && this.#isLive()) {
      if (this.#isPaused) this.picture.suspend();
      else this.picture.follow();
    } else if (!isDraining && this.picture.isInUse) this.#stop();
    if ((this.state === 'ended') !== (box.dataset.state === 'ended') && !isDraining) this.#reloadPage();
    this.#render(this.#overlayName());
  }

  #overlayName() {
    const { response } = this.viewing;
    if (response?.verdict === 'signed_out') return 'signed-out';
    if (response?.sentence) return 'refused';
    if (this.#recording || this.#isPlaying || this.#isPaused) return null;
    if (this.state === 'ended' && !this.box.dataset.recording) return 'ended';
    if (this.state !== 'ended' && !this.#isLive()) return 'waiting';
    if (!navigator.onLine) return 'offline';
    return this.state === 'interrupted' ? 'interrupted' : 'connecting';
  }

  #render(message) {
    const { box, video } = this;
    const { sentence = '', button = '' } = this.viewing.response ?? {};
    const setText = (element, text) => { if (element.textContent !== text) element.textContent = text; };
    setText(box.querySelector('[data-sentence]'), sentence);
    setText(box.querySelector('[data-take-over]'), button);
    box.querySelector('[data-take-over]').hidden = !button;
    box.querySelector('[data-to-show]').hidden = Boolean(button);
    for (const one of box.querySelectorAll('[data-says]')) one.hidden = one.dataset.says !== message;
    for (const one of box.querySelectorAll('[data-badge]')) one.hidden = (one.dataset.badge === 'rehearsal') !== (this.state === 'rehearsal');
    const isLive = message === null && !this.#recording && !this.#isPaused;
    box.querySelector('.live-badge').hidden = !isLive;
    box.querySelector('.live-sound').hidden = !isLive || !video.muted;
    video.hidden = message !== null && !(this.picture.isInUse && video.videoWidth > 0); // a break keeps the last frame
    video.controls = message === null;
    box.querySelector('.live-fullscreen').hidden = message !== null || !window.miniApp;
  }

  // The viewer's page has other parts after the end. Reloads are staggered for large streams.
  async #reloadPage() {
    const { path } = this.root.dataset;
    if (!path || this.#isLeaving) return;
    this.#isLeaving = true;
    await sleep(1_000 + Math.random() * Math.min(20 * this.#viewers, 30_000));
    while (document.activeElement.matches('textarea, input[type=text]') && document.activeElement.value) await sleep(1_000);
    while (!this.signal.aborted && await this.#fetchRenderKey() === null) await sleep(5_000); // never to an error page
    if (this.signal.aborted) return;
    if (window.miniApp) window.miniApp.show(path);
    else window.location.reload();
  }

  async #fetchRenderKey() {
    try {
      const reply = await request(this.root.dataset.path);
      if (reply.status >= 500 || reply.status === 429) return null;
      return renderKey(new DOMParser().parseFromString(await reply.text(), 'text/html').querySelector('section.live-player'));
    } catch {
      return null;
    }
  }

  // After the end no batch tells that the recording is ready, or that the author has opened the stream again.
  async #awaitChange() {
    const { box } = this;
    for (let rest = 2_000; this.root.dataset.path && !box.dataset.recording; rest = Math.min(1.3 * rest, 60_000)) {
      await sleep(rest * (0.5 + Math.random()));
      if (this.signal.aborted || this.#isLeaving) return;
      const key = document.hidden ? null : await this.#fetchRenderKey();
      if (key !== null && key !== renderKey(box)) this.#reloadPage();
    }
  }
}

let shown = null; // { box, leave }

// The Mini App replaces its view, and reports each change. The player continues as long as its element stays.
async function start() {
  const box = document.querySelector('section.live-player');
  if (box === (shown?.box ?? null)) return;
  shown?.leave.abort();
  shown = box && { box, leave: new AbortController() };
  if (!box) return;
  const { signal } = shown.leave;
  const [playback, waiting] = await Promise.all([import(box.dataset.picture), import(box.dataset.waiting)]);
  const Hls = await playback.loadHls(box.dataset.hls);
  if (!signal.aborted) shown.player = new Player(box, { ...playback, ...waiting, Hls }, signal);
}

document.addEventListener('part-shown', start);
start();
