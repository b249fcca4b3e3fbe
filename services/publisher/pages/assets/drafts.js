// Shows the model's draft when it is ready. The page is loaded once, not at each look, so a screen reader keeps its place.
async function look() {
  const page = await fetch(location.pathname).then((answer) => (answer.ok ? answer.text() : null)).catch(() => null);
  if (page && !page.includes('data-drafting')) location.replace(location.pathname);
  else setTimeout(look, 2000);
}

setTimeout(look, 500);
