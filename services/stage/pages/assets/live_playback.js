// Plays a live stream or a recording in a <video>. Any interruption, whether from the encoder, the network or an edge,
// is handled the same way: wait for new segments, and restart at the live edge.
const TICK = 250; // ms
const STALL_TIMEOUT_MS = 2_000; // video that is frozen for this long has stalled
const START_TIMEOUT_MS = 10_000; // the same before the first frame
const INITIAL_BUFFER = 1.5; // segments between the playlist's end and the video; hls.js adds one after a short stall
const MAX_BUFFER = 3.5;
const NATIVE_BUFFER = 3; // of a browser's own player (RFC 8216, 6.3.3)

const sleep = (ms) => new Promise((done) => { setTimeout(done, ms); });
const segmentNumber = (segment) => Number(/(\d+)\.ts$/.exec(segment)[1]); // the origin's clock, so the numbers only grow

// Returns the class Hls, or null where the browser's own player has to do: on iPhones, and in a build without hls.js.
export async function loadHls(path) {
  if (!path || !window.MediaSource) return null;
  const { default: Hls } = await import(path).catch(() => ({}));
  return Hls?.isSupported() ? Hls : null;
}

// Browsers refuse sound before the first tap, and some refuse to play at all. Then the controls offer to play.
async function playOrMute(video) {
  const isRefused = () => video.play().then(() => false, (error) => error.name === 'NotAllowedError');
  if (!await isRefused()) return true;
  video.muted = true;
  return !await isRefused();
}

// Plays `file` from an edge. Each request uses the current token, so a new token causes no gap. `session` has `base`,
// the URL with the token, and handleDenied(url), which requests a new token. Returns the hls.js instance, or null.
function attach(Hls, video, session, file, settings = {}) {
  if (!Hls) {
    video.src = session.base + file;
    return null;
  }
  let renewal = null;
  const retry = { maxNumRetry: 8, retryDelayMs: 50, maxRetryDelayMs: 1_000 };
  const errorRetry = { ...retry, shouldRetry: (_, count) => count < retry.maxNumRetry }; // also after a 403
  const policy = { default: { maxTimeToFirstByteMs: 10_000, maxLoadTimeMs: 60_000, timeoutRetry: retry, errorRetry } };
  const hls = new Hls({
    enableWorker: false, // the page's policy allows no worker from a blob
    backBufferLength: 30,
    manifestLoadPolicy: policy,
    playlistLoadPolicy: policy,
    fragLoadPolicy: policy,
    async xhrSetup(request, url) {
      await renewal;
      request.open('GET', session.base ? url.replace(/^.*\/media\/[^/]+\/[^/]+\//, session.base) : url, true);
    },
    ...settings,
  });
  hls.on(Hls.Events.ERROR, (_, { response, networkDetails }) => {
    if (response?.code === 403) renewal = session.handleDenied(networkDetails.responseURL);
  });
  hls.loadSource(session.base + file);
  hls.attachMedia(video);
  return hls;
}

export class LivePlayback {
  isInUse = false; // from follow() to stop()
  #run = null; // the token of the loop that may continue
  #hls = null;
  #seen = 0; // the newest segment before the break; null: the next playlist tells
  #bufferSegments = INITIAL_BUFFER;

  // `page` has isExpected(), true while the stream is said to be live, and onPlayingChange(is), which is called on
  // each change.
  constructor(Hls, video, session, page) {
    Object.assign(this, { Hls, video, session, page });
  }

  // Begins at the end of the playlist, unless the video is followed already.
  async follow() {
    if (this.#run) return;
    const run = {};
    const isCurrent = () => this.#run === run;
    this.#run = run;
    this.isInUse = true;
    this.#seen = 0;
    while (await this.#waitForNewSegments(isCurrent)) {
      this.#begin();
      await this.#waitForStall(isCurrent);
      if (!isCurrent()) return;
      this.#hls?.stopLoad();
      if (!this.#hls) this.#seen = null;
      this.page.onPlayingChange(false);
    }
  }

  // Loads nothing more, and keeps the frame. A player that loads counts as watching.
  suspend() {
    this.#run = null;
    this.#hls?.stopLoad();
  }

  stop() {
    this.#run = null;
    this.isInUse = false;
    this.#hls?.destroy();
    this.#hls = null;
    this.video.removeAttribute('src');
    this.video.load();
  }

  // Waits for two segments that were not there before the break; with one the video would stall at once.
  async #waitForNewSegments(isCurrent) {
    for (let tick = 0; isCurrent(); tick += 1) {
      if (this.page.isExpected() || tick % 12 === 0) {
        const segments = await this.#latestSegments();
        if (this.#seen === null && segments.length > 0) this.#seen = segments.at(-1);
        const fresh = segments.filter((number) => number > this.#seen);
        if (fresh.length >= 2) {
          // The same encoder kept sending during the stall, so the viewer's connection is the cause.
          if (this.#seen > 0 && segments[0] <= this.#seen) this.#bufferSegments = Math.min(this.#bufferSegments + 1, MAX_BUFFER);
          return isCurrent();
        }
      }
      await sleep(TICK);
    }
    return false;
  }

  // The segments since the encoder connected last. None while a player would begin in the private preview.
  async #latestSegments() {
    try {
      const response = await fetch(`${this.session.base}index.m3u8`, { signal: AbortSignal.timeout?.(3_000) });
      if (response.status === 403) await this.session.handleDenied(response.url);
      const playlist = response.ok ? await response.text() : '';
      const segments = [...playlist.split('#EXT-X-DISCONTINUITY\n').at(-1).matchAll(/^#EXTINF:([\d.]+).*\n(\d+)\.ts$/gm)]
        .map(([, seconds, number]) => ({ seconds: Number(seconds), number: Number(number) }));
      const allowed = segments.filter(({ number }) => number >= Number(response.headers.get('X-First-Segment')));
      const holdBack = (this.Hls ? this.#bufferSegments : NATIVE_BUFFER) * /TARGETDURATION:(\d+)/.exec(playlist)?.[1];
      const isTooEarly = allowed.length < segments.length && allowed.reduce((sum, { seconds }) => sum + seconds, 0) < holdBack;
      return isTooEarly ? [] : allowed.map(({ number }) => number);
    } catch {
      return []; // no network, or no edge
    }
  }

  async #begin() {
    this.#hls?.destroy();
    this.#hls = attach(this.Hls, this.video, this.session, 'index.m3u8', { liveSyncDurationCount: this.#bufferSegments, maxLiveSyncPlaybackRate: 1.2 });
    this.#hls?.on(this.Hls.Events.FRAG_BUFFERED, (_, { frag }) => { this.#seen = segmentNumber(frag.relurl); });
    if (!await playOrMute(this.video)) this.video.dispatchEvent(new Event('pause'));
  }

  async #waitForStall(isCurrent) {
    let time = null;
    for (let until = Date.now() + START_TIMEOUT_MS; Date.now() < until && !this.video.error;) {
      await sleep(TICK);
      if (!isCurrent()) return;
      const { currentTime, readyState, paused } = this.video;
      if (readyState >= HTMLMediaElement.HAVE_FUTURE_DATA && !paused && currentTime !== time) {
        until = Date.now() + STALL_TIMEOUT_MS;
        this.page.onPlayingChange(true);
      }
      time = currentTime;
    }
  }
}

// Resumes from this browser's last position. After an error, the player restarts at that position.
export class Recording {
  #hls = null;
  #listeners = new AbortController();
  #retry = 0;

  constructor(Hls, video, session, file, showId) {
    Object.assign(this, { Hls, video, session, file, key: `recording-${showId}`, position: 0 });
    const on = (type, listener) => video.addEventListener(type, listener, { signal: this.#listeners.signal });
    try {
      this.position = Number(localStorage.getItem(this.key));
    } catch {
      // localStorage may be blocked in a cross-site iframe
    }
    on('loadedmetadata', () => { if (!Hls) video.currentTime = this.position; });
    on('timeupdate', () => video.readyState > 0 && this.#savePosition(video.ended ? 0 : video.currentTime));
    on('error', () => this.#scheduleRetry(!Hls));
    this.#begin();
  }

  stop() {
    clearTimeout(this.#retry);
    this.#listeners.abort();
    this.#hls?.destroy();
  }

  #savePosition(position) {
    this.position = position;
    try {
      localStorage.setItem(this.key, position);
    } catch {
      // as above
    }
  }

  #begin() {
    this.#hls?.destroy();
    this.#hls = attach(this.Hls, this.video, this.session, this.file, { startPosition: this.position, maxMaxBufferLength: 30 });
    this.#hls?.on(this.Hls.Events.ERROR, (_, { fatal }) => fatal && this.#scheduleRetry(false));
  }

  // The browser's own player does not tell a rejection from other errors, so it gets a new token each time.
  #scheduleRetry(needsToken) {
    const wasPlaying = !this.video.paused;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(async () => {
      if (needsToken) await this.session.handleDenied(this.session.base);
      if (this.#listeners.signal.aborted) return;
      this.#begin();
      if (wasPlaying) playOrMute(this.video);
    }, 2_000);
  }
}
