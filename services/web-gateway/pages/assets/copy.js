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
