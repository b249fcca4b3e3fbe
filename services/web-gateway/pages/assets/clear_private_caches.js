// On the sign-in page: a session that has expired or was ended elsewhere must not leave its offline pages to the next
// user of this browser. Clear-Site-Data would also delete unsent exam answers and scans.
for (const name of await globalThis.caches?.keys().catch(() => []) ?? [])
  if (name.startsWith('private:')) await caches.delete(name);
