// Records camera and microphone in takes, and sends each take in numbered pieces, one after another.
// A take that breaks or falls behind is dropped for a new one, so that viewers never get a picture that is long past.
const TYPES = ['video/x-matroska;codecs=avc1,opus', 'video/webm;codecs=h264,opus', 'video/mp4;codecs=avc1.42E01F,mp4a.40.2',
  'video/mp4;codecs=avc1.42E01F,opus', 'video/webm;codecs=vp8,opus']; // the server copies H.264, and has to encode the last
const PIECE_MS = 500;
const MOST_BEHIND_MS = 5000;
const MOST_PIECE_BYTES = 1_000_000; // the route's body_limit has room for the other fields
const MOST_FAILURES = 5; // takes in a row that the server loses before it airs them; then the author is told
const BITRATES = [2_000_000, 1_000_000, 500_000, 250_000];
const RAISE_AFTER_MS = 300_000; // of pieces that arrive at once; each change of bitrate costs viewers a short pause

export const recordedType = () => window.MediaRecorder && TYPES.find((type) => MediaRecorder.isTypeSupported(type));
const pause = (ms) => new Promise((go) => { setTimeout(go, ms); });

export class Filming {
  // `media()` gives the MediaStream. `tell(status)` hears a state of the stream, 'connecting', 'offline' or 'busy', and at
  // the end 'stopped', 'over', 'replaced' or 'refused'. `resumed` is the `mark` of a filming that an earlier page began.
  constructor({ url, csrf, media, tell, resumed }) {
    Object.assign(this, { url, csrf, media, tell, mark: resumed, level: 0, failures: 0, isStopped: false });
  }

  get isSlow() { return this.level > 0; }

  get waitingStatus() { return this.failures >= MOST_FAILURES ? 'busy' : 'connecting'; }

  async run() {
    this.tell('connecting');
    for (;;) {
      const why = await this.sendTake();
      if (['over', 'replaced', 'refused'].includes(why)) return this.tell(why);
      if (this.isStopped) return this.tell('stopped');
      if (why === 'slow') this.level = Math.min(this.level + 1, BITRATES.length - 1);
      if (why === 'fast') this.level -= 1;
      if (why === 'lost') this.failures += 1;
      if (why === 'busy') this.failures = MOST_FAILURES;
      this.tell(why === 'offline' ? why : this.waitingStatus);
    }
  }

  // Sends what is recorded, and then begins a new take: after a change of the camera or of the picture's size.
  cut() {
    if (this.recorder?.state === 'recording') this.recorder.stop();
  }

  stop() {
    this.isStopped = true;
    this.cut();
  }

  record() {
    // Until the server has answered once, each take is the first of its filming, which alone may replace another sender.
    const take = { filming: this.mark?.filming ?? crypto.randomUUID(), number: this.mark ? this.mark.take + 1 : 0, blobs: [], isWhole: false };
    if (this.mark) this.mark.take = take.number;
    this.recorder = new MediaRecorder(this.media(), {
      mimeType: recordedType(), videoBitsPerSecond: BITRATES[this.level], audioBitsPerSecond: 64_000, videoKeyFrameIntervalDuration: 1000 });
    // The recorder's events wake the sender, because a tab in the background has slow timers.
    this.recorder.ondataavailable = ({ data }) => {
      if (data.size > 0) take.blobs.push({ data, at: performance.now() });
      take.wake?.();
    };
    this.recorder.onstop = () => {
      take.isWhole = true;
      take.wake?.();
    };
    this.recorder.start(PIECE_MS);
    return take;
  }

  // Returns why the take has ended.
  async sendTake() {
    let take;
    try {
      take = this.record();
    } catch { // the device has gone, and the page looks for another one
      await pause(1000);
      return 'no device';
    }
    try {
      let promptSince = performance.now();
      for (let piece = 0; ; piece += 1) {
        while (take.blobs.length === 0 && !take.isWhole) await new Promise((wake) => { take.wake = wake; });
        // All that waits goes as one piece, so a long round trip makes no queue. An empty piece ends the take.
        const at = take.blobs[0]?.at ?? performance.now();
        const waiting = new Blob(take.blobs.splice(0).map((blob) => blob.data));
        if (waiting.size > MOST_PIECE_BYTES) take.blobs.push({ data: waiting.slice(MOST_PIECE_BYTES), at });
        if (waiting.size === 0 && piece === 0) return await pause(PIECE_MS);
        const { answer, state } = await this.deliver(take, piece, waiting.slice(0, MOST_PIECE_BYTES), at + MOST_BEHIND_MS);
        if (waiting.size === 0 || !['begun', 'taken', 'aired'].includes(answer)) return answer;
        this.mark ??= { filming: take.filming, take: take.number };
        if (answer === 'aired') this.failures = 0;
        this.tell(answer === 'aired' && ['live', 'rehearsal'].includes(state) ? state : this.waitingStatus);
        if (performance.now() - at > PIECE_MS) promptSince = performance.now();
        if (this.isSlow && performance.now() - promptSince > RAISE_AFTER_MS) return 'fast';
      }
    } finally {
      this.cut();
    }
  }

  // Repeats the piece until the server answers or the deadline passes.
  async deliver(take, piece, bytes, deadline) {
    const body = new FormData();
    const fields = { csrf: this.csrf, filming: take.filming, take: take.number, piece, type: recordedType(), bytes };
    for (const [name, value] of Object.entries(fields)) body.append(name, value);
    let hasFailed = false;
    while (performance.now() < deadline) {
      const signal = AbortSignal.timeout(Math.ceil(Math.max(deadline - performance.now(), 1)));
      try {
        const response = await fetch(this.url, { method: 'POST', body, signal, redirect: 'manual' });
        if (response.ok) return await response.json();
        if (response.status < 500 && ![408, 429].includes(response.status)) return { answer: 'refused' };
      } catch {
        if (signal.aborted) break;
      }
      hasFailed = true;
      this.tell('offline');
      await pause(PIECE_MS);
    }
    return { answer: hasFailed || !navigator.onLine ? 'offline' : 'slow' };
  }
}
