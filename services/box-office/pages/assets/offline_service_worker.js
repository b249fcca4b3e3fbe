// Serves what offline.js has cached when the network fails. Other requests pass through.
const NETWORK_TIMEOUT = 2500; // ms
const SESSION_LIFETIME = 30 * 86_400_000; // ms after the last visit

const deleteCopy = path => Promise.all(['offline', 'private'].map(kind => caches.delete(`${kind}:${path}`)));

async function deleteExpiredCopy(path) {
  const copy = await caches.match(path, { cacheName: `private:${path}`, ignoreVary: true });
  if (copy && Date.now() - Date.parse(copy.headers.get('Date')) > SESSION_LIFETIME) await deleteCopy(path);
}

async function handleFetch(request) {
  const { pathname } = new URL(request.url);
  await deleteExpiredCopy(pathname);
  const stored = await caches.match(request.url, { ignoreVary: true });
  if (!stored) return fetch(request);
  if (pathname.startsWith('/assets/')) return stored; // the name changes with the content
  const fresh = fetch(request).then(async response => {
    if (response.status >= 500 || response.status === 429) return stored;
    if (!response.ok) await deleteCopy(pathname); // gone, or no longer this visitor's
    return response;
  }, () => stored);
  return Promise.race([fresh, new Promise(late => setTimeout(late, NETWORK_TIMEOUT, stored))]);
}

addEventListener('install', () => self.skipWaiting());
addEventListener('activate', event => event.waitUntil(self.clients.claim()));
addEventListener('fetch', event => {
  if (event.request.method === 'GET') event.respondWith(handleFetch(event.request));
});
