// Telegram gives us no email address. So the address typed on the sign-in page is kept in sessionStorage, for the page
// that the person returns to after signing in. Without this script, that page asks for it.
document.querySelector('[data-takes-receipt]').addEventListener('click', () => {
  const address = document.querySelector('#address').value.trim();
  try {
    if (address) sessionStorage.setItem('email', address);
  } catch {
    // storage is blocked
  }
});
