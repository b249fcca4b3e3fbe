// Caches a page for offline use. The page lists this module among its scripts, and has an element
//
//     <p data-offline="/tickets /T/" data-service-worker="{{asset.offline_service_worker_js}}" hidden>…</p>
//
// `data-offline` lists the scopes, and the optional `data-keep` lists further URLs that the page loads. The element is
// shown once the page, its scripts, stylesheets and images are stored. The Mini App stores nothing.
// `data-private` marks a page that needs a session: its copy expires, and the sign-in page deletes it.
const splitList = text => (text ?? '').split(' ').filter(Boolean);

async function activateWorker(script, scope) {
  const registration = await navigator.serviceWorker.register(script, { scope });
  while (!registration.active) {
    const worker = registration.installing ?? registration.waiting;
    if (!worker) throw new Error('the service worker was not installed');
    await new Promise(changed => worker.addEventListener('statechange', changed, { once: true }));
  }
}

// Each page has a cache of its own. The page is stored after its files, so a stored page never lacks one.
async function cachePage(mark) {
  const cache = await caches.open(`${'private' in mark.dataset ? 'private' : 'offline'}:${location.pathname}`);
  const used = [...document.querySelectorAll('script[src], img[src], link[rel=stylesheet], link[rel=icon]')];
  const files = new Set([...used.map(one => one.src ?? one.href), ...splitList(mark.dataset.keep)]
    .map(address => new URL(address, location).href).filter(address => address.startsWith(`${location.origin}/`)));
  const page = location.origin + location.pathname;
  await cache.addAll([...files]);
  const response = await fetch(page, { redirect: 'error' });
  if (!response.ok) throw new Error(`the page answers ${response.status}`);
  await cache.put(page, response);
  for (const old of await cache.keys()) if (old.url !== page && !files.has(old.url)) await cache.delete(old);
}

async function enableOffline(mark) {
  try {
    await Promise.all(splitList(mark.dataset.offline).map(scope => activateWorker(mark.dataset.serviceWorker, scope)));
    await cachePage(mark);
  } catch {
    setTimeout(enableOffline, 30_000, mark); // what an earlier visit has stored still holds
  }
  const isServed = await navigator.serviceWorker.getRegistration();
  mark.hidden = !(isServed?.active && await caches.match(location.pathname, { ignoreVary: true }));
}

const mark = document.querySelector('[data-offline]');
if (mark && navigator.serviceWorker && !window.miniApp) enableOffline(mark);
