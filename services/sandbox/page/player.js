// Simulates Boomstream's player: plays a sample video, posts its events to the parent page, and takes its commands.
// The messages are those of boomstream.com/documentation/api/player-api.
const { code, seek: seekUnit, silent } = document.body.dataset;
const video = document.querySelector('video'); // null: the video is locked
const commands = {};

function notifyParent(method, more = {}) {
  if (silent !== undefined || window.parent === window) return;
  window.parent.postMessage({ method, code, time: video?.currentTime ?? 0, duration: video?.duration ?? 0, ...more }, '*');
}

const formatTime = (seconds) => `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}`;

function setUpPlayback() {
  const button = document.getElementById('play');
  const playLabel = button.textContent;
  const place = document.getElementById('place');
  const mute = document.getElementById('mute');
  let reportedSecond = -1;

  function render() {
    place.value = video.currentTime;
    document.getElementById('time').textContent = `${formatTime(video.currentTime)} / ${formatTime(place.max)}`;
    button.textContent = video.paused ? playLabel : button.dataset.pause;
    mute.setAttribute('aria-pressed', video.muted);
  }

  // Without a tap in this frame, the browser may refuse. Then the player waits for one, and says nothing.
  commands.play = () => video.play().catch(() => {});
  commands.pause = () => video.pause();
  commands.seek = (position) => { video.currentTime = seekUnit === 'seconds' ? position : (position / 100) * video.duration; };

  video.controls = false;
  for (const target of [button, video]) target.addEventListener('click', () => (video.paused ? commands.play() : commands.pause()));
  place.addEventListener('input', () => { video.currentTime = place.value; });
  mute.addEventListener('click', () => { video.muted = !video.muted; });
  for (const type of ['play', 'pause', 'timeupdate', 'volumechange']) video.addEventListener(type, render);
  video.addEventListener('play', () => notifyParent('play'));
  video.addEventListener('pause', () => video.ended || notifyParent('pause'));
  video.addEventListener('ended', () => notifyParent('stop'));
  video.addEventListener('seeked', () => notifyParent('progress', { event: 'change' }));
  video.addEventListener('timeupdate', () => { // also after a seek, when nothing plays
    if (Math.floor(video.currentTime) !== reportedSecond) notifyParent('time');
    reportedSecond = Math.floor(video.currentTime);
  });
  render();
}

// With use_fullscreen_mode=0, the button only changes its state and tells the parent page.
function setUpFullscreen() {
  const button = document.getElementById('fullscreen');
  const isLeftToParent = new URLSearchParams(window.location.search).get('use_fullscreen_mode') === '0';

  function announce(isOn) {
    button.setAttribute('aria-pressed', isOn);
    notifyParent('fullScreen', { event: isOn ? 'requestFullscreen' : 'exitFullscreen' });
  }

  commands.fullScreen = () => {
    if (isLeftToParent) announce(button.getAttribute('aria-pressed') !== 'true');
    else if (document.fullscreenElement) document.exitFullscreen();
    else document.documentElement.requestFullscreen().catch(() => {});
  };
  button.hidden = !isLeftToParent && !document.fullscreenEnabled;
  button.addEventListener('click', commands.fullScreen);
  document.addEventListener('fullscreenchange', () => announce(document.fullscreenElement !== null));
}

window.addEventListener('message', ({ source, data }) => {
  if (source === window.parent && data?.method === 'action' && data.code === code) commands[data.action]?.(Number(data.data));
});
for (const type of ['focus', 'blur']) window.addEventListener(type, () => notifyParent('event', { event: `window.on${type}` }));
if (video) {
  setUpPlayback();
  setUpFullscreen();
}
if (video?.readyState === HTMLMediaElement.HAVE_NOTHING) video.addEventListener('loadedmetadata', () => notifyParent('loaded'));
else notifyParent('loaded');
