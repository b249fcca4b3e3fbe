// Records the camera and microphone in ingest sessions, and sends each as sequential numbered chunks. A session that
// fails or falls behind is replaced, so that viewers never see stale video.
const TYPES = ['video/x-matroska;codecs=avc1,opus', 'video/webm;codecs=h264,opus', 'video/mp4;codecs=avc1.42E01F,mp4a.40.2',
  'video/mp4;codecs=avc1.42E01F,opus', 'video/webm;codecs=vp8,opus']; // the server copies H.264, and has to encode the last
const CHUNK_MS = 500;
const MAX_LAG_MS = 5000;
const MAX_CHUNK_BYTES = 1_000_000; // the route's body_limit has room for the other fields
const MAX_FAILURES = 5; // consecutive sessions lost before going live; then the author is warned
const BITRATES = [2_000_000, 1_000_000, 500_000, 250_000];
const RAISE_AFTER_MS = 300_000; // of chunks that arrive at once; each change of bitrate costs viewers a short pause

export const supportedMimeType = () => window.MediaRecorder && TYPES.find((type) => MediaRecorder.isTypeSupported(type));
const pause = (ms) => new Promise((go) => { setTimeout(go, ms); });

export class BrowserStream {
  // `media()` gives the MediaStream. `reportStatus(status)` receives a state of the stream, 'connecting', 'offline' or
  // 'busy', and at the end 'stopped', 'ended', 'replaced' or 'refused'. `resumed` is the `mark` of a stream that an
  // earlier page began.
  constructor({ url, csrf, media, reportStatus, resumed }) {
    Object.assign(this, { url, csrf, media, reportStatus, mark: resumed, level: 0, failures: 0, isStopped: false });
  }

  get isSlow() { return this.level > 0; }

  get waitingStatus() { return this.failures >= MAX_FAILURES ? 'busy' : 'connecting'; }

  async run() {
    this.reportStatus('connecting');
    for (;;) {
      const reason = await this.sendSession();
      if (['ended', 'replaced', 'refused'].includes(reason)) return this.reportStatus(reason);
      if (this.isStopped) return this.reportStatus('stopped');
      if (reason === 'slow') this.level = Math.min(this.level + 1, BITRATES.length - 1);
      if (reason === 'fast') this.level -= 1;
      if (reason === 'lost') this.failures += 1;
      if (reason === 'busy') this.failures = MAX_FAILURES;
      this.reportStatus(reason === 'offline' ? reason : this.waitingStatus);
    }
  }

  // Sends what is recorded, and then begins a new session: after a change of the camera or of the video's size.
  restartSession() {
    if (this.recorder?.state === 'recording') this.recorder.stop();
  }

  stop() {
    this.isStopped = true;
    this.restartSession();
  }

  record() {
    // A `take` is one ingest session, and `mark` names the last one that the server may know. Until the server has
    // answered once, each session has the number 0, because only that one may replace another sender.
    const take = { browser_stream_id: this.mark?.browser_stream_id ?? crypto.randomUUID(), number: this.mark ? this.mark.take + 1 : 0, blobs: [], isWhole: false };
    if (this.mark) this.mark.take = take.number;
    this.recorder = new MediaRecorder(this.media(), {
      mimeType: supportedMimeType(), videoBitsPerSecond: BITRATES[this.level], audioBitsPerSecond: 64_000, videoKeyFrameIntervalDuration: 1000 });
    // The recorder's events wake the sender, because a tab in the background has slow timers.
    this.recorder.ondataavailable = ({ data }) => {
      if (data.size > 0) take.blobs.push({ data, at: performance.now() });
      take.wake?.();
    };
    this.recorder.onstop = () => {
      take.isWhole = true;
      take.wake?.();
    };
    this.recorder.start(CHUNK_MS);
    return take;
  }

  // Returns why the session has ended.
  async sendSession() {
    let take;
    try {
      take = this.record();
    } catch { // the device has gone, and the page looks for another one
      await pause(1000);
      return 'no device';
    }
    try {
      let promptSince = performance.now();
      for (let chunk = 0; ; chunk += 1) {
        while (take.blobs.length === 0 && !take.isWhole) await new Promise((wake) => { take.wake = wake; });
        // All waiting data is sent as one chunk, so that a long round trip builds no backlog. An empty chunk ends the
        // session.
        const at = take.blobs[0]?.at ?? performance.now();
        const waiting = new Blob(take.blobs.splice(0).map((blob) => blob.data));
        if (waiting.size > MAX_CHUNK_BYTES) take.blobs.push({ data: waiting.slice(MAX_CHUNK_BYTES), at });
        if (waiting.size === 0 && chunk === 0) return await pause(CHUNK_MS);
        const { answer: response, state, is_late: isLate } = await this.sendChunk(take, chunk, waiting.slice(0, MAX_CHUNK_BYTES), at + MAX_LAG_MS);
        if (waiting.size === 0 || !['begun', 'taken', 'aired'].includes(response)) return response;
        this.mark ??= { browser_stream_id: take.browser_stream_id, take: take.number };
        if (response === 'aired') this.failures = 0;
        const isShown = response === 'aired' && ['live', 'rehearsal'].includes(state);
        this.reportStatus(isShown ? (isLate && 'late') || state : this.waitingStatus);
        if (performance.now() - at > CHUNK_MS) promptSince = performance.now();
        if (this.isSlow && performance.now() - promptSince > RAISE_AFTER_MS) return 'fast';
      }
    } finally {
      this.restartSession();
    }
  }

  // Repeats the chunk until the server responds or the deadline passes.
  async sendChunk(take, chunk, bytes, deadline) {
    const body = new FormData();
    const fields = { csrf: this.csrf, browser_stream_id: take.browser_stream_id, take: take.number, chunk, type: supportedMimeType(), bytes };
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
      this.reportStatus('offline');
      await pause(CHUNK_MS);
    }
    return { answer: hasFailed || !navigator.onLine ? 'offline' : 'slow' };
  }
}
