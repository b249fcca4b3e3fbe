// <button data-copy="ID" data-copied="Copied" hidden> copies the text of the field ID, or without an ID that of the field
// before the button. Without this script the button stays hidden, and people select the text themselves.
for (const button of document.querySelectorAll('button[data-copy]')) {
  const field = document.getElementById(button.dataset.copy) ?? button.previousElementSibling;
  const label = button.textContent;
  button.hidden = false;
  button.setAttribute('aria-live', 'polite');
  button.addEventListener('click', async () => {
    field.select();
    try {
      await navigator.clipboard.writeText(field.value);
    } catch { // no HTTPS, or not allowed
      if (!document.execCommand('copy')) return; // the text stays selected
    }
    button.textContent = button.dataset.copied;
    setTimeout(() => { button.textContent = label; }, 3000);
  });
}

// <a data-copy-text="TEXT"> inside [data-copied] copies TEXT. It links to a page that shows the text, for browsers
// without this script or without a clipboard. The document listens, because live updates add links.
document.addEventListener('click', async (event) => {
  const link = event.target.closest('a[data-copy-text]');
  if (!link) return;
  event.preventDefault();
  try {
    await navigator.clipboard.writeText(link.dataset.copyText);
  } catch {
    window.location.assign(link.href);
    return;
  }
  const label = link.lastChild;
  const before = label.data;
  const { copied } = link.closest('[data-copied]').dataset;
  if (before === copied) return;
  link.setAttribute('aria-live', 'polite');
  label.data = copied;
  setTimeout(() => { label.data = before; }, 3000);
});
