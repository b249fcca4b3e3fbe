// Telegram gives us no email address. So the one typed on the sign-in page waits in this tab, for the page that the person
// returns to. Without this script, that page asks for it.
document.querySelector('[data-takes-receipt]').addEventListener('click', () => {
  const address = document.querySelector('#address').value.trim();
  try {
    if (address) sessionStorage.setItem('email', address);
  } catch {
    // storage is blocked
  }
});
