// The Mini App's bridge to the Telegram client: launch parameters, events, theme colors, insets, and the back and main
// buttons. It implements the web events of Telegram's own script, so that no third-party script runs here
// (docs/reference/security.md).

// ---- The launch ----

const storage = (() => {
  try {
    return window.sessionStorage;
  } catch {
    return null; // the browser blocks storage in cross-site frames
  }
})();

function loadState() {
  try {
    return JSON.parse(storage?.getItem('app') ?? '{}');
  } catch {
    return {};
  }
}

// Returns whether the state was saved. It lasts as long as the tab, across reloads.
export function saveState(changes) {
  try {
    storage.setItem('app', JSON.stringify({ ...loadState(), ...changes }));
    return true;
  } catch {
    return false;
  }
}

export const savedState = loadState();

// Telegram passes the launch parameters in the URL fragment.
function readLaunchParams() {
  const params = new URLSearchParams(window.location.hash.replace(/^#(.*\?)?/, ''));
  let theme = null;
  try {
    theme = JSON.parse(params.get('tgWebAppThemeParams') ?? 'null');
  } catch {
    // ignore an invalid theme
  }
  const out = {
    initData: params.get('tgWebAppData') ?? '',
    version: params.get('tgWebAppVersion') ?? savedState.version ?? '',
    theme: theme ?? savedState.theme ?? {},
  };
  saveState({ version: out.version, theme: out.theme });
  return out;
}

export const launch = readLaunchParams();

// The launch data can start a session, so it is removed from the URL unless it is needed for a reload.
export function saveSessionToken(token) {
  if (saveState({ token })) window.history.replaceState(null, '', window.location.pathname + window.location.search);
}

// ---- Events ----

const inFrame = window.parent !== window;
const listeners = new Map(); // event name -> listeners

export function on(event, callback) {
  listeners.set(event, [...(listeners.get(event) ?? []), callback]);
}

function receive(event, data) {
  for (const callback of listeners.get(event) ?? []) callback(data ?? {});
}

export function post(event, data = '') {
  if (window.TelegramWebviewProxy) window.TelegramWebviewProxy.postEvent(event, JSON.stringify(data));
  else if (typeof window.external?.notify === 'function') window.external.notify(JSON.stringify({ eventType: event, eventData: data }));
  else if (inFrame) window.parent.postMessage(JSON.stringify({ eventType: event, eventData: data }), '*'); // nothing secret
}

// The entry points that Telegram's apps call.
window.Telegram = { WebView: { receiveEvent: receive } };
window.TelegramGameProxy = { receiveEvent: receive };
window.TelegramGameProxy_receiveEvent = receive;
window.addEventListener('message', (message) => {
  if (!inFrame || message.source !== window.parent) return;
  let payload;
  try {
    payload = JSON.parse(message.data);
  } catch {
    return;
  }
  if (typeof payload?.eventType === 'string') receive(payload.eventType, payload.eventData);
});

// False in an ordinary browser, where links need no special handling.
export const isInTelegram = launch.version !== '' && (inFrame || window.TelegramWebviewProxy !== undefined ||
  typeof window.external?.notify === 'function');

export function isAtLeast(version) {
  const [major, minor] = launch.version.split('.').map(Number);
  const [wantedMajor, wantedMinor] = version.split('.').map(Number);
  return major > wantedMajor || (major === wantedMajor && (minor || 0) >= wantedMinor);
}

// ---- Colours ----
//
// Telegram's hint colors may be faint. Text colors are mixed toward the main text color until they reach a contrast of
// 4.5:1 on both backgrounds. The school's color takes precedence over Telegram's.

const root = document.documentElement;
const toRgb = (colour) => [1, 3, 5].map((at) => parseInt(colour.slice(at, at + 2), 16));
const mixColours = (from, to, share) => `#${toRgb(from).map((value, i) => Math.round(value + (toRgb(to)[i] - value) * share)
  .toString(16).padStart(2, '0')).join('')}`;

function luminance(colour) {
  const [r, g, b] = toRgb(colour).map((value) => value / 255).map((v) => (v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4));
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

function contrast(one, other) {
  const [dark, light] = [luminance(one), luminance(other)].sort((a, b) => a - b);
  return (light + 0.05) / (dark + 0.05);
}

const isReadable = (colour, backgrounds) => backgrounds.every((paper) => contrast(colour, paper) >= 4.5);

function ensureContrast(colour, backgrounds, ink) {
  for (let share = 0; share < 1; share += 0.1) {
    const candidate = mixColours(colour, ink, share);
    if (isReadable(candidate, backgrounds)) return candidate;
  }
  return ink;
}

let buttonColours = {};

function applyTheme(theme) {
  const themeColour = (name) => (/^#[0-9a-f]{6}$/i.test(theme?.[name] ?? '') ? theme[name].toLowerCase() : null);
  const paper = themeColour('bg_color');
  if (!paper) return; // use the site's colors and the device's color scheme
  const scheme = luminance(paper) < 0.18 ? 'dark' : 'light';
  const extreme = scheme === 'dark' ? '#ffffff' : '#000000';
  const secondary = themeColour('secondary_bg_color') ?? mixColours(paper, extreme, 0.05);
  const raised = contrast(extreme, secondary) >= 7 ? secondary : mixColours(paper, extreme, 0.05);
  const own = getComputedStyle(root).getPropertyValue('--school').trim() || null;
  const preferredAccent = own ?? themeColour('accent_text_color') ?? themeColour('link_color') ?? themeColour('button_color') ?? extreme;
  const setColour = (name, colour) => root.style.setProperty(`--${name}`, colour);

  root.dataset.scheme = scheme;
  root.style.colorScheme = scheme;
  const tones = ['open', 'warning', 'bad'].map((name) => {
    root.style.removeProperty(`--${name}`);
    const colour = getComputedStyle(root).getPropertyValue(`--${name}`).trim();
    return { name, colour, background: mixColours(paper, colour, 0.1) };
  });
  const tint = mixColours(paper, preferredAccent, 0.09);
  const backgrounds = [paper, raised, tint, ...tones.map((tone) => tone.background)];
  const ink = ensureContrast(themeColour('text_color') ?? extreme, backgrounds, extreme);
  const accent = ensureContrast(preferredAccent, backgrounds, ink);
  setColour('paper', paper);
  setColour('raised', raised);
  setColour('tint', tint);
  setColour('line', mixColours(paper, ink, 0.12));
  setColour('edge', mixColours(paper, ink, 0.5));
  setColour('ink', ink);
  setColour('soft', ensureContrast(themeColour('subtitle_text_color') ?? themeColour('hint_color') ?? mixColours(ink, paper, 0.3), backgrounds, ink));
  setColour('accent', accent);
  const onAccent = [themeColour('button_text_color'), '#ffffff', '#000000', paper].find((c) => c && isReadable(c, [accent])) ?? paper;
  setColour('on-accent', onAccent);
  for (const { name, colour, background } of tones) {
    setColour(name, ensureContrast(colour, backgrounds, ink));
    setColour(`${name}-paper`, background);
  }
  buttonColours = own ? { color: accent, text_color: onAccent }
    : { color: themeColour('button_color') ?? accent, text_color: themeColour('button_text_color') ?? '#ffffff' };
}

function applyInsets(prefix, data) {
  for (const side of ['top', 'right', 'bottom', 'left']) {
    if (Number.isFinite(data[side])) root.style.setProperty(`--${prefix}-${side}`, `${data[side]}px`);
  }
}

// ---- Buttons ----

let onBackPressed = () => {};
let onMainPressed = () => {};
let main = null;

export function backButton(callback) {
  onBackPressed = callback ?? (() => {});
  if (isAtLeast('6.1')) post('web_app_setup_back_button', { is_visible: callback !== null });
}

// `button`: { text, callback }, or nothing to hide it.
export function mainButton(button, isBusy = false) {
  main = button;
  onMainPressed = button?.callback ?? (() => {});
  post('web_app_setup_main_button', button
    ? { is_visible: true, is_active: !isBusy, is_progress_visible: isBusy, text: button.text, ...buttonColours }
    : { is_visible: false });
}

// Older clients keep their header, and so does one that responds with fullscreen_failed.
export function setFullscreen(isOn) {
  if (isAtLeast('8.0')) post(isOn ? 'web_app_request_fullscreen' : 'web_app_exit_fullscreen');
}

// Where the link is not for this page: Telegram shows an invoice, or opens a browser or a chat.
export function openExternalLink(url) {
  const invoice = /^\/\$([\w-]+)$/.exec(url.pathname);
  if (invoice && isAtLeast('6.1')) post('web_app_open_invoice', { slug: invoice[1] });
  else if (url.protocol === 'https:' && url.hostname === 't.me') post('web_app_open_tg_link', { path_full: url.pathname + url.search });
  else post('web_app_open_link', { url: url.href });
}

on('back_button_pressed', () => onBackPressed());
on('main_button_pressed', () => onMainPressed());
on('theme_changed', ({ theme_params: theme }) => {
  saveState({ theme });
  applyTheme(theme);
  mainButton(main);
});
on('safe_area_changed', (data) => applyInsets('safe', data));
on('content_safe_area_changed', (data) => applyInsets('content-safe', data));
on('reload_iframe', () => {
  post('iframe_will_reload');
  window.location.reload();
});

applyTheme(launch.theme);

// Asks Telegram to show the page and to report its theme and safe areas.
export function ready() {
  if (inFrame) post('iframe_ready', { reload_supported: true });
  post('web_app_ready');
  post('web_app_expand');
  post('web_app_request_theme');
  if (isAtLeast('8.0')) {
    post('web_app_request_safe_area');
    post('web_app_request_content_safe_area');
  }
}
