// The Mini App client: signs in with Telegram's initData, shows the site's page fragments, intercepts their links and
// forms, and keeps the view up to date. Paths are the site's (/dashboard, /lessons/501?course=5, /profile).
const [telegram, live] = await Promise.all([import(document.body.dataset.telegram), import(document.body.dataset.refresher)]);
const { shopPath, purchasesPath } = document.body.dataset; // empty where nothing is sold
const isOrderPage = (path) => purchasesPath && path?.startsWith(`${purchasesPath}/`);

const main = document.querySelector('#main');
const existingAccountHint = document.querySelector('#existing-account-hint');
const tabBar = document.querySelector('nav.bar');
const home = '/dashboard';
const isHome = (path) => path?.split('?')[0] === home; // with any course selected

let token = '';
let language = '';
let backStack = []; // earlier views, for the back button
let currentPath = null; // null: a message is shown instead of a view
let navigationId = 0; // counts views, so that a response that comes late is dropped
let olderAccount = telegram.savedState.olderAccount ?? ''; // where a new user links an older account; empty for all others
let stepikUrl = telegram.savedState.stepikUrl ?? ''; // signs in with Stepik in the browser, and leads back to Telegram
let isLinking = false; // the user has opened one of these two URLs
let pendingStep = null; // see runPendingStep()
let fullscreenElement = null;

// ---- Server requests ----

class Refused extends Error {
  constructor(status, html) {
    super(`refused: ${status}`);
    this.status = status;
    this.html = html;
  }
}

const request = (path, { headers, ...options } = {}) => fetch(path, {
  ...options,
  headers: { ...headers, 'Accept-Language': document.documentElement.lang, ...(token && { Authorization: `Bearer ${token}` }) },
  credentials: 'omit', // the app must not use the site's session cookie
  redirect: 'error',
});

// Throws Refused, or TypeError on a network failure.
async function fetchOrThrow(path, form) {
  const hasFile = form instanceof FormData && [...form.values()].some((value) => value instanceof File);
  const response = await request(path, form && { method: 'POST', body: hasFile ? form : new URLSearchParams(form) });
  if (response.ok) return response;
  // A large form is rejected before it is read: with 413 where the session has ended, and in JSON where the server is
  // at capacity.
  if (response.status === 503 && response.headers.get('Content-Type')?.includes('json')) throw new TypeError('no room');
  throw new Refused(response.headers.has('WWW-Authenticate') ? 401 : response.status, await response.text());
}

async function signIn() {
  token = '';
  const response = await fetchOrThrow('/app/session', {
    init_data: telegram.launch.initData,
    time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone ?? '',
  });
  const session = await response.json();
  token = session.token;
  language = session.language;
  olderAccount = session.been_here;
  stepikUrl = session.connect_stepik;
  telegram.saveState({ language, olderAccount, stepikUrl });
  telegram.saveSessionToken(token);
  document.documentElement.lang = language;
  return session.start;
}

// ---- Scripts of other daemons' pages (docs/reference/extending.md) ----

window.miniApp = { request, show: navigate, refresh: live.refresh, setFullscreen, syncButtons, token: () => token };

// An ES module is evaluated only once, so the event tells those already loaded that the view has changed.
function runScripts() {
  document.dispatchEvent(new Event('part-shown'));
  for (const { href } of main.querySelectorAll('link[rel=modulepreload]')) import(href).catch(() => {}); // pages work without
}

// ---- Full screen ----

// Telegram's apps have no HTML full screen. So `element` covers the app, and Telegram is asked to give the app the whole
// screen. Null ends that.
function setFullscreen(element) {
  if (element === fullscreenElement) return;
  fullscreenElement?.removeAttribute('data-fullscreen');
  fullscreenElement = element;
  element?.setAttribute('data-fullscreen', '');
  telegram.setFullscreen(element !== null);
  if (currentPath !== null) syncButtons();
}

// Called when one of Telegram's own buttons ends full screen. The player does not know of that, so an event tells it.
function leaveFullscreen() {
  fullscreenElement?.dispatchEvent(new Event('fullscreen-left'));
  setFullscreen(null);
}

telegram.on('fullscreen_changed', ({ is_fullscreen: isOn }) => isOn || leaveFullscreen());

// ---- The tab bar ----

function syncTabs() {
  const page = currentPath?.split('?')[0];
  tabBar.hidden = !token;
  for (const tab of tabBar.children) {
    const { labels, sections } = JSON.parse(tab.dataset.tab);
    tab.querySelector('span').textContent = labels[document.documentElement.lang];
    if (sections.includes(`/${page?.split('/')[1]}`)) tab.setAttribute('aria-current', page === tab.pathname ? 'page' : 'true');
    else tab.removeAttribute('aria-current');
  }
}

// ---- Messages shown instead of a view ----

function showMessage(content) {
  currentPath = null;
  navigationId += 1;
  existingAccountHint.hidden = true;
  setFullscreen(null);
  if (typeof content === 'string') main.innerHTML = extractFragment(content);
  else main.replaceChildren(content);
  telegram.mainButton(null);
  telegram.backButton(backStack.length > 0 ? goBack : null);
  syncTabs();
  main.focus();
  runScripts();
}

function cloneTemplate(id) {
  return document.getElementById(id).content.cloneNode(true);
}

function showSessionEnded(content = cloneTemplate('ended')) {
  token = '';
  telegram.saveState({ token: '' });
  backStack = [];
  showMessage(content);
}

// `again` retries the action. An expired session is restarted once, if Telegram's initData is still valid.
function handleError(error, again) {
  if (!(error instanceof Refused)) {
    showMessage(cloneTemplate('unreachable'));
    main.querySelector('[data-again]').addEventListener('click', again, { once: true });
  } else if (error.status === 401 && isLinking) { // the Telegram ID was linked to the older account, so sign in again
    isLinking = false;
    currentPath = null;
    init();
  } else if (error.status === 401) showSessionEnded();
  else showMessage(error.html);
}

// ---- Views ----

const appUrlOf = (path) => `/app${isHome(path) ? path.slice(home.length) : path}`;
// A free lesson is the same for everybody, so the app shows the <main> of the site's own page.
const isFree = (path) => /^\/free\/\d+\/\d+$/.test(path.split(/[?#]/)[0]);
const fragmentUrlOf = (path) => (isFree(path) ? path : `/app/parts${path}`);

function extractFragment(html) {
  if (!/^<!doctype/i.test(html)) return html;
  const content = new DOMParser().parseFromString(html, 'text/html').querySelector('main');
  for (const frame of content.querySelectorAll('iframe.player')) frame.src += '&use_fullscreen_mode=0'; // as /app/play adds
  return content.innerHTML;
}

async function navigate(path, remember = true) {
  const mine = (navigationId += 1);
  const at = Date.now();
  main.setAttribute('aria-busy', 'true');
  try {
    const response = await fetchOrThrow(fragmentUrlOf(path));
    const html = await response.text();
    if (mine !== navigationId) return false;
    if (response.headers.has('Location')) return await navigate(response.headers.get('Location'), remember);
    if (remember && currentPath !== null && currentPath !== path) backStack.push(currentPath);
    if (path === home) backStack = [];
    currentPath = path;
    window.history.replaceState(null, '', appUrlOf(path) + window.location.hash);
    main.innerHTML = extractFragment(html);
    live.markRendered(response, at);
    syncView();
    window.scrollTo(0, 0);
    main.focus({ preventScroll: true });
    return true;
  } catch (error) {
    if (mine === navigationId) handleError(error, () => navigate(path, remember));
    return false;
  } finally {
    if (mine === navigationId || currentPath === null) main.removeAttribute('aria-busy');
  }
}

function goBack() {
  pendingStep = null;
  navigate(backStack.pop() ?? home, false);
}

// On a phone, the sticky price bar hides while the buy button is visible, as on the site.
const buyButtonObserver = new IntersectionObserver((seen) => main.querySelector('.buy-bar')?.classList.toggle('away', seen.at(-1).isIntersecting));

function syncButtons() {
  telegram.backButton(fullscreenElement ? leaveFullscreen : currentPath === home ? null : goBack);
  updateMainButton();
}

// After each change of what is shown: the title, the tabs and Telegram's buttons.
function syncView() {
  document.title = `${main.querySelector('h1')?.textContent ?? ''} · ${document.body.dataset.school}`;
  if (!fullscreenElement?.isConnected) setFullscreen(null);
  syncTabs();
  syncButtons();
  buyButtonObserver.disconnect();
  if (main.querySelector('.buy-bar')) buyButtonObserver.observe(main.querySelector('.offer .card .main'));
  existingAccountHint.hidden = !olderAccount;
  if (olderAccount) existingAccountHint.querySelector('a[data-outside]').href = olderAccount;
  // A new user begins in the shop, and must not buy what their older account has.
  existingAccountHint.querySelectorAll('a').forEach((link, index) => {
    link.classList.toggle('button', currentPath === shopPath);
    link.classList.toggle('plain', index > 0);
  });
  runScripts();
  setTimeout(runPendingStep); // after the view's own work
}

// ---- Deferred actions ----

// `step` looks at the view after each change, and says whether it is done. A tap or a minute ends the wait.
function waitFor(step) {
  pendingStep = { step, until: Date.now() + 60_000 };
  setTimeout(runPendingStep);
}

function runPendingStep() {
  const mine = pendingStep;
  if (!mine || currentPath === null || main.hasAttribute('aria-busy')) return;
  pendingStep = null; // a step may change the view
  if (Date.now() < mine.until && !mine.step()) pendingStep ??= mine;
}

// Opens the link that a submitted form has produced, such as an invoice or a certificate's PDF. False: it is not there
// yet.
function openRequestedLink() {
  const link = main.querySelector('a[data-now]');
  link?.click();
  return link !== null;
}

// Without a number, the part is the one where the student has stopped.
function playPart(part) {
  const form = main.querySelector(Number(part) ? `#poster-${part}` : 'form.player[data-next]');
  form?.requestSubmit();
  return form !== null || main.querySelector('iframe.player') !== null;
}

// Returns a step for waitFor() that plays the first video of a paid order. It follows links from the order's page to
// the lesson, if need be through the course's list.
function playBought() {
  let course = '';
  return () => {
    if (playPart()) return true;
    const link = isOrderPage(currentPath)
      ? !main.querySelector('[data-waits]') && main.querySelector('a[href^="/lessons/"], a.main[href^="/dashboard"]')
      : isHome(currentPath) && main.querySelector(`.turn[data-state=open] h3 a, [data-lesson^="${course}-"][data-state=open] a[href^="/lessons/"]`);
    if (!link) return false;
    course = new URLSearchParams(link.search).get('course');
    navigate(link.pathname + link.search);
    return false;
  };
}

document.addEventListener('pointerdown', () => { pendingStep = null; });
existingAccountHint.addEventListener('click', () => { isLinking = true; });
telegram.on('invoice_closed', ({ status }) => {
  if (status !== 'paid') return;
  olderAccount = ''; // the account holds a purchase now
  telegram.saveState({ olderAccount });
  waitFor(playBought());
});

// ---- Telegram's main button ----

// Telegram's main button does what the first button of the view does. It is hidden while a video is shown.
function updateMainButton(isBusy = false) {
  const first = !fullscreenElement && !main.querySelector('.playback') && main.querySelector(`.now .button:not(.plain),
    [data-needs-window] .part:has([data-next]) .window-offer button, html:not([data-needs-window]) [data-next] button, .turn form.poster button, .check button`);
  telegram.mainButton(first ? { text: first.textContent.trim(), callback: () => first.click() } : null, isBusy);
}

// ---- Links and forms ----

// Other daemons' pages, as their patterns name them: /guests/{id}
const modulePages = document.body.dataset.pages.split(' ').filter(Boolean).map((pattern) => new RegExp(`^${pattern.replaceAll('.', '\\.').replace(/\{\w+\}/g, '[^/]+')}$`));
const isView = ({ origin, pathname }) => origin === window.location.origin
  && (/^\/(dashboard|library|profile|help(\/ask|\/questions\/[^/]+)?|lessons|(lessons|finished)\/\d+)$/.test(pathname) || isFree(pathname) || modulePages.some((one) => one.test(pathname)));

function connectStepik() {
  const url = new URL(stepikUrl);
  const lesson = /^\/lessons\/(\d+)/.exec(currentPath)?.[1];
  if (lesson) url.searchParams.set('next', `${url.searchParams.get('next')}&lesson=${lesson}`);
  isLinking = true;
  telegram.openExternalLink(url);
}

document.addEventListener('click', (event) => {
  const link = event.target.closest('a[href]');
  if (!link) return;
  const url = new URL(link.href);
  if (url.protocol === 'mailto:') return;
  if (link.getAttribute('href').startsWith('#')) { // the URL's own fragment holds Telegram's launch data
    event.preventDefault();
    document.getElementById(url.hash.slice(1))?.scrollIntoView();
    return;
  }
  const stays = token && isView(url) && link.dataset.outside === undefined && link.closest('main, .bar');
  if (!stays && !telegram.isInTelegram) return; // outside Telegram a link is a link
  event.preventDefault();
  if (stays && link.dataset.plays === 'lesson') navigate(url.pathname + url.search).then((is) => is && waitFor(playPart));
  else if (stays) navigate(url.pathname + url.search).then((is) => is && document.getElementById(url.hash.slice(1))?.scrollIntoView());
  else if (stepikUrl && url.pathname === '/connect/stepik') connectStepik();
  // Boomstream may admit only our domain, and a link from Telegram has no referrer. So the browser gets our public page.
  else telegram.openExternalLink('window' in link.dataset ? new URL(currentPath, window.location.origin) : url);
});

main.addEventListener('submit', async (event) => {
  event.preventDefault();
  const form = event.target;
  const button = event.submitter ?? form.querySelector('button');
  if (button.disabled) return;
  button.disabled = true;
  updateMainButton(true);
  const from = currentPath ?? home;
  try {
    await submitForm(form, event.submitter);
  } catch (error) {
    handleError(error, () => navigate(from, false));
  } finally {
    button.disabled = false;
    if (currentPath !== null) updateMainButton();
  }
});

async function submitForm(form, pressed) {
  const path = new URL(form.action).pathname;
  if (path.endsWith('/watch')) {
    await (form.dataset.view ? playOnOtherView(form) : openWindow(form));
    return;
  }
  if (form.method === 'get') {
    await navigate(`${path}?${new URLSearchParams(new FormData(form))}`);
    return;
  }
  if (path === '/session/end') {
    currentPath = null; // so that nothing more is asked with a session that is ending
    live.suspend();
  }
  const fields = new FormData(form);
  if (pressed?.name) fields.append(pressed.name, pressed.value);
  const response = await fetchOrThrow(`/app${path}`, fields);
  if (path === '/session/end') {
    showSessionEnded(await response.text());
    return;
  }
  if (path === '/profile') {
    language = form.elements.language.value;
    telegram.saveState({ language });
    document.documentElement.lang = language;
  }
  const next = response.headers.get('Location');
  if (next) {
    if (await navigate(next) && !openRequestedLink() && main.querySelector('[data-waits]')) { // the bot is still making the invoice
      waitFor(openRequestedLink);
      live.refresh();
    }
    return;
  }
  if (response.headers.get('Content-Type')?.startsWith('text/html')) { // what was sent has a page of its own
    showMessage(await response.text());
    return;
  }
  await live.refresh(); // the result appears in the current view
}

// For a "Watch" form whose video is in another view. player.js handles those of the current view.
async function playOnOtherView(form) {
  if (await navigate(form.dataset.view)) playPart(form.elements.part.value);
}

async function openWindow(form) {
  const response = await fetchOrThrow(`/app${new URL(form.action).pathname}`, [...new FormData(form), ['window', '1']]);
  const { url } = await response.json();
  if (url) telegram.openExternalLink(new URL(url, window.location.origin));
  else await live.refresh(); // the refreshed view says why the lesson is locked
}

// ---- Startup ----

// Where the URL or the link that opened the app leads to.
function startTarget(start) {
  const path = window.location.pathname.replace(/^\/app/, '');
  const watch = /^\/watch\/(\d+)\/(\d+|next)$/.exec(path);
  if (watch) return { path: `/lessons/${watch[1]}`, part: watch[2] };
  const course = new URLSearchParams(window.location.search).get('course');
  if (path === '' || path === '/') return { path: start || (course ? `${home}?${new URLSearchParams({ course })}` : home) };
  const isModulePage = modulePages.some((one) => one.test(path)); // whose queries we don't know; Telegram adds its own
  const query = new URLSearchParams([...new URLSearchParams(window.location.search)]
    .filter(([name]) => (isModulePage ? !name.startsWith('tgWebApp') : ['course', 'lesson', 'homework', 'q'].includes(name)))).toString();
  return { path: query ? `${path}?${query}` : path };
}

async function init() {
  let start = '';
  try {
    if (telegram.launch.initData) start = await signIn();
    else {
      token = telegram.savedState.token ?? '';
      document.documentElement.lang = telegram.savedState.language ?? document.documentElement.lang;
    }
  } catch (error) {
    handleError(error, init);
    return;
  }
  if (!token) {
    showMessage(cloneTemplate(telegram.isInTelegram ? 'nobody' : 'outside'));
    return;
  }
  const { path, part } = startTarget(start);
  // A new user has no courses yet, and begins in the shop if it has anything.
  const isShopping = olderAccount && path === home && modulePages.some((one) => one.test(shopPath));
  if (isShopping && await navigate(shopPath, false) && main.querySelector(`a[href^="${shopPath}/"], form[action^="${shopPath}/"]`)) return;
  if (await navigate(path, false) && part) waitFor(() => playPart(part)); // a video that was just bought opens in a moment
}

// The page knows what was paid. Only Telegram knows that the buyer closed the invoice without paying.
telegram.on('invoice_closed', (closed) => {
  const isUnpaid = closed?.status === 'cancelled' || closed?.status === 'failed';
  if (isUnpaid && isOrderPage(currentPath)) navigate(`${currentPath.split('?')[0]}?cancelled=1`, false);
  else if (currentPath?.endsWith('?cancelled=1')) navigate(currentPath.split('?')[0], false);
  else live.refresh();
});
telegram.ready();
live.keepUpdated({
  part: main,
  stream: '/app/updates',
  from: () => (currentPath === null || isFree(currentPath) || main.querySelector('[data-still]') ? null : fragmentUrlOf(currentPath)),
  ask: request,
  refused: async (response) => {
    const path = currentPath;
    handleError(new Refused(response.status, await response.text()), () => navigate(path, false));
  },
  changed: syncView,
});
await init();
