// A person who presses "Join the waiting list" and then signs in is put in line without a second press. Only a press
// on this site writes the wish, so no link from elsewhere can put anybody in line. The wish is used once.
const wishLasts = 3_600_000; // ms; as long as the link in a sign-in letter
const wishOf = (form) => `${form.getAttribute('action')} ${form.elements.quantity?.value ?? 1}`;

try {
  const kept = window.localStorage;
  document.addEventListener('submit', ({ target }) => {
    if (target.matches('[data-joins-after-sign-in]')) kept.setItem('line', JSON.stringify({ wish: wishOf(target), at: Date.now() }));
  });
  const form = document.querySelector('[data-joins]');
  if (form) {
    const pressed = JSON.parse(kept.getItem('line'));
    kept.removeItem('line');
    if (pressed?.wish === wishOf(form) && Date.now() - pressed.at < wishLasts) form.requestSubmit();
  }
} catch {
  // A browser that keeps nothing: the person presses once more.
}
