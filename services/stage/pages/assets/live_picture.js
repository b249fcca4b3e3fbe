// Plays a live picture or a recording in a <video>. Every break of a live picture has the same cure, whether the encoder,
// the network or an edge has caused it: wait until the playlist has new segments, and begin anew at its end.
const TICK = 250; // ms
const STANDS = 2_000; // a picture that has not moved for so long has broken off
const STARTS = 10_000; // the same before the first frame
const FIRST_RESERVE = 1.5; // segments between the playlist's end and the picture; hls.js adds one after a short stall
const MOST_RESERVE = 3.5;

const sleep = (ms) => new Promise((done) => { setTimeout(done, ms); });
const numberOf = (segment) => Number(/(\d+)\.ts$/.exec(segment)[1]); // the origin's clock, so the numbers only grow

// Returns the class Hls, or null where the browser's own player has to do: on iPhones, and in a build without hls.js.
export async function loadHls(path) {
  if (!path || !window.MediaSource) return null;
  const { default: Hls } = await import(path).catch(() => ({}));
  return Hls?.isSupported() ? Hls : null;
}

// Browsers refuse sound before the first tap, and some refuse to play at all. Then the controls offer to play.
async function playAnyhow(video) {
  const isRefused = () => video.play().then(() => false, (error) => error.name === 'NotAllowedError');
  if (!await isRefused()) return true;
  video.muted = true;
  return !await isRefused();
}

// Plays `file` through the gate. Each request takes the token of the moment, so a new token makes no gap.
// `gate` has `base`, the address with the token, and refused(url), which gets another token if there is one.
// Returns the instance of hls.js, or null.
function attach(Hls, video, gate, file, settings = {}) {
  if (!Hls) {
    video.src = gate.base + file;
    return null;
  }
  let renewal = null;
  const again = { maxNumRetry: 8, retryDelayMs: 50, maxRetryDelayMs: 1_000 };
  const errorRetry = { ...again, shouldRetry: (_, count) => count < again.maxNumRetry }; // also after a 403
  const policy = { default: { maxTimeToFirstByteMs: 10_000, maxLoadTimeMs: 60_000, timeoutRetry: again, errorRetry } };
  const hls = new Hls({
    enableWorker: false, // the page's policy allows no worker from a blob
    backBufferLength: 30,
    manifestLoadPolicy: policy,
    playlistLoadPolicy: policy,
    fragLoadPolicy: policy,
    async xhrSetup(request, url) {
      await renewal;
      request.open('GET', gate.base ? url.replace(/^.*\/media\/[^/]+\/[^/]+\//, gate.base) : url, true);
    },
    ...settings,
  });
  hls.on(Hls.Events.ERROR, (_, { response, networkDetails }) => {
    if (response?.code === 403) renewal = gate.refused(networkDetails.responseURL);
  });
  hls.loadSource(gate.base + file);
  hls.attachMedia(video);
  return hls;
}

export class LivePicture {
  isInUse = false; // from follow() to stop()
  #run = null; // the token of the loop that may go on
  #hls = null;
  #seen = 0; // the newest segment before the break; null: the next playlist tells
  #reserve = FIRST_RESERVE;

  // `page` has isExpected(), true while the stream is said to be live, and moves(is), which hears of each change.
  constructor(Hls, video, gate, page) {
    Object.assign(this, { Hls, video, gate, page });
  }

  // Begins at the end of the playlist, unless the picture is followed already.
  async follow() {
    if (this.#run) return;
    const run = {};
    const goesOn = () => this.#run === run;
    this.#run = run;
    this.isInUse = true;
    this.#seen = 0;
    while (await this.#untilFresh(goesOn)) {
      this.#begin();
      await this.#whileItMoves(goesOn);
      if (!goesOn()) return;
      this.#hls?.stopLoad();
      if (!this.#hls) this.#seen = null;
      this.page.moves(false);
    }
  }

  // Loads nothing more, and keeps the frame. A player that loads counts as watching.
  rest() {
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

  // Waits for two segments that were not there before the break; with one the picture would stall at once.
  async #untilFresh(goesOn) {
    for (let tick = 0; goesOn(); tick += 1) {
      if (this.page.isExpected() || tick % 12 === 0) {
        const segments = await this.#latestSegments();
        if (this.#seen === null && segments.length > 0) this.#seen = segments.at(-1);
        const fresh = segments.filter((number) => number > this.#seen);
        if (fresh.length >= 2) {
          // The same encoder went on while the picture stood, so the viewer's line is to blame.
          if (this.#seen > 0 && segments[0] <= this.#seen) this.#reserve = Math.min(this.#reserve + 1, MOST_RESERVE);
          return goesOn();
        }
      }
      await sleep(TICK);
    }
    return false;
  }

  // The segments since the encoder connected last.
  async #latestSegments() {
    try {
      const answer = await fetch(`${this.gate.base}index.m3u8`, { signal: AbortSignal.timeout?.(3_000) });
      if (answer.status === 403) await this.gate.refused(answer.url);
      const playlist = answer.ok ? await answer.text() : '';
      return (playlist.split('#EXT-X-DISCONTINUITY\n').at(-1).match(/^\d+\.ts$/gm) ?? []).map(numberOf);
    } catch {
      return []; // no network, or no edge
    }
  }

  async #begin() {
    this.#hls?.destroy();
    this.#hls = attach(this.Hls, this.video, this.gate, 'index.m3u8', { liveSyncDurationCount: this.#reserve, maxLiveSyncPlaybackRate: 1.2 });
    this.#hls?.on(this.Hls.Events.FRAG_BUFFERED, (_, { frag }) => { this.#seen = numberOf(frag.relurl); });
    if (!await playAnyhow(this.video)) this.video.dispatchEvent(new Event('pause'));
  }

  async #whileItMoves(goesOn) {
    let time = null;
    for (let until = Date.now() + STARTS; Date.now() < until && !this.video.error;) {
      await sleep(TICK);
      if (!goesOn()) return;
      const { currentTime, readyState, paused } = this.video;
      if (readyState >= HTMLMediaElement.HAVE_FUTURE_DATA && !paused && currentTime !== time) {
        until = Date.now() + STANDS;
        this.page.moves(true);
      }
      time = currentTime;
    }
  }
}

// Plays from where this browser has left the recording. After an error the player begins anew at that place.
export class Recording {
  #hls = null;
  #listeners = new AbortController();
  #retry = 0;

  constructor(Hls, video, gate, file, showId) {
    Object.assign(this, { Hls, video, gate, file, key: `recording-${showId}`, place: 0 });
    const on = (type, listener) => video.addEventListener(type, listener, { signal: this.#listeners.signal });
    try {
      this.place = Number(localStorage.getItem(this.key));
    } catch {
      // a frame of another site may have no storage
    }
    on('loadedmetadata', () => { if (!Hls) video.currentTime = this.place; });
    on('timeupdate', () => video.readyState > 0 && this.#keep(video.ended ? 0 : video.currentTime));
    on('error', () => this.#beginLater(!Hls));
    this.#begin();
  }

  stop() {
    clearTimeout(this.#retry);
    this.#listeners.abort();
    this.#hls?.destroy();
  }

  #keep(place) {
    this.place = place;
    try {
      localStorage.setItem(this.key, place);
    } catch {
      // as above
    }
  }

  #begin() {
    this.#hls?.destroy();
    this.#hls = attach(this.Hls, this.video, this.gate, this.file, { startPosition: this.place, maxMaxBufferLength: 30 });
    this.#hls?.on(this.Hls.Events.ERROR, (_, { fatal }) => fatal && this.#beginLater(false));
  }

  // The browser's own player does not tell a refusal from other errors, so it gets a new token each time.
  #beginLater(needsToken) {
    const wasPlaying = !this.video.paused;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(async () => {
      if (needsToken) await this.gate.refused(this.gate.base);
      if (this.#listeners.signal.aborted) return;
      this.#begin();
      if (wasPlaying) playAnyhow(this.video);
    }, 2_000);
  }
}
