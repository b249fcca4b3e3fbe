// Answers from what offline.js has stored, where the network does not. Other requests pass untouched.
const PATIENCE = 2500; // ms

async function answer(request) {
  const { pathname } = new URL(request.url);
  const stored = await caches.match(request.url, { ignoreVary: true });
  if (!stored) return fetch(request);
  if (pathname.startsWith('/assets/')) return stored; // the name changes with the content
  const fresh = fetch(request).then(async got => {
    if (got.status >= 500 || got.status === 429) return stored;
    if (!got.ok) await caches.delete(`offline:${pathname}`); // gone, or no longer this visitor's
    return got;
  }, () => stored);
  return Promise.race([fresh, new Promise(late => setTimeout(late, PATIENCE, stored))]);
}

addEventListener('install', () => self.skipWaiting());
addEventListener('activate', event => event.waitUntil(self.clients.claim()));
addEventListener('fetch', event => {
  if (event.request.method === 'GET') event.respondWith(answer(event.request));
});
