// What a viewer has before the stream begins: the countdown and the sound check.

// Counts down by the server's clock, because a device's clock may be wrong. `now` and `starts` are ms since 1970.
export function countDown(element, now, starts, signal) {
  const ahead = now - Date.now();
  const inDays = new Intl.RelativeTimeFormat(document.documentElement.lang);
  const two = (n) => String(Math.floor(n)).padStart(2, '0');
  function show() {
    const left = Math.ceil((starts - Date.now() - ahead) / 1000);
    const hours = Math.floor(left / 3600);
    if (left <= 0) element.textContent = element.dataset.due;
    else if (hours >= 48) element.textContent = inDays.format(Math.round(hours / 24), 'day');
    else element.textContent = `${hours > 0 ? `${hours}:` : ''}${two((left / 60) % 60)}:${two(left % 60)}`;
  }
  show();
  const timer = setInterval(show, 250);
  signal.addEventListener('abort', () => clearInterval(timer));
}

// Three rising notes as a WAV file of 16 bits.
function chime() {
  const rate = 16_000;
  const note = 0.4 * rate;
  const pitches = [523, 659, 784];
  const samples = Int16Array.from({ length: 3 * note }, (_, i) => (
    12_000 * (1 - (i % note) / note) * Math.sin((2 * Math.PI * pitches[Math.floor(i / note)] * (i % note)) / rate)));
  return new Blob(['RIFF', Uint32Array.of(36 + samples.byteLength), 'WAVEfmt ', Uint32Array.of(16), Uint16Array.of(1, 1),
    Uint32Array.of(rate, 2 * rate), Uint16Array.of(2, 16), 'data', Uint32Array.of(samples.byteLength), samples], { type: 'audio/wav' });
}

let chimeUrl = null;

// The chime plays in the stream's own element. A phone then lets that element begin the stream with sound.
export function checkSound(video) {
  chimeUrl ??= URL.createObjectURL(chime());
  video.muted = false;
  video.src = chimeUrl;
  video.play().catch(() => {}); // the stream has begun meanwhile
}
