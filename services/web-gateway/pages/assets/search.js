// The key "/" focuses the search box, also in a Cyrillic layout, where that key types a full stop.
document.addEventListener('keydown', (event) => {
  const isSlash = event.key === '/' || (event.code === 'Slash' && event.key === '.');
  const isTyping = event.target.isContentEditable || event.target.matches('input, textarea, select');
  if (!isSlash || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  const box = document.querySelector('.site-search input');
  box.focus();
  box.select();
});
