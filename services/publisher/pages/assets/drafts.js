// Shows the model's draft when it is ready. The page is loaded once, not at each poll, so a screen reader keeps its
// place.
async function poll() {
  const page = await fetch(location.pathname).then((response) => (response.ok ? response.text() : null)).catch(() => null);
  if (page && !page.includes('data-drafting')) location.replace(location.pathname);
  else setTimeout(poll, 2000);
}

setTimeout(poll, 500);
