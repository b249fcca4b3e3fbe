// Two walks of every_page.mjs over all routes: refused forms come back as they were sent, and missing or forbidden
// pages keep their layout and say who can help. Both ask with fetch() from a page of the site, which is far faster
// than loading each response.
import assert from 'node:assert/strict';

// Runs in the browser. Sends each form of the page that has a line of text, with every line too long and every
// checkbox toggled. Returns what the responses have lost.
async function submitInvalidForms() {
  const out = { sent: 0, faults: [] };
  const isLine = (f) => f.name && f.tagName === 'INPUT' && ['text', 'tel', 'url', 'number', 'date'].includes(f.type) && !f.readOnly;
  const stateOf = (form) => [...form.elements].filter((f) => f.name && !['hidden', 'submit', 'password', 'file'].includes(f.type))
    .map((f) => `${f.name}=${['checkbox', 'radio'].includes(f.type) ? f.checked : isLine(f) ? f.getAttribute('value') : f.value}`).sort().join(' ');
  for (const form of document.querySelectorAll('main form[method=post]')) {
    const lines = [...form.elements].filter(isLine);
    if (lines.length === 0) continue;
    for (const [number, line] of lines.entries()) {
      line.type = 'text';
      line.value = `"<${number}>&${'x'.repeat(lines.length > 10 ? 130 : 1100)}`;
      line.setAttribute('value', line.value);
    }
    for (const tick of form.querySelectorAll('[type=checkbox]')) tick.checked = !tick.checked;
    for (const list of form.querySelectorAll('select')) list.selectedIndex = list.length - 1;
    const data = new FormData(form, form.querySelector('button:not([type=button])'));
    const action = form.getAttribute('action');
    const response = await fetch(action, { method: 'POST', body: form.enctype === 'multipart/form-data' ? data : new URLSearchParams(data) });
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const addFailure = (fault) => out.faults.push(`${action} (${lines.map((line) => line.name).slice(0, 3)}): ${fault}`);
    out.sent += 1;
    const back = [...page.forms].find((candidate) => candidate.getAttribute('action') === action && candidate.querySelector('[role=alert]'));
    if (response.status < 400 || response.status >= 500) addFailure(`status ${response.status}`);
    else if (!back) addFailure('the form is gone, or the error is not in it');
    else if (back.querySelector('#again')) { // the page that asks for one field again
      if ([...data].some(([name, value]) => back.elements[name]?.value !== value)) addFailure('a field is not carried along');
    } else if (stateOf(back) !== stateOf(form)) addFailure(`sent ${stateOf(form)}, back ${stateOf(back)}`.replaceAll(/x{9,}/g, 'x'));
    else if (!back.querySelector('[aria-invalid]')) addFailure('no field is marked');
    else if (/^[a-z_]+:/.test(back.querySelector('[role=alert]').textContent)) addFailure(`the error has no label: ${back.querySelector('[role=alert]').textContent}`);
    else if (back.closest('details:not([open])')) addFailure('the form is folded');
    else if ([...page.querySelectorAll('main details[open]')].some((fold) => !fold.contains(back) && fold.querySelector('form[method=post]'))) addFailure('another form is unfolded');
    if (!page.querySelector('header [action="/logout"]')) addFailure('the frame is gone');
  }
  return out;
}

export async function checkFormErrors(page, addresses) {
  const errors = [];
  let sent = 0;
  for (const address of addresses) {
    await page.goto(address);
    const found = await page.evaluate(submitInvalidForms);
    sent += found.sent;
    errors.push(...found.faults);
  }
  assert.ok(sent >= 25, `only ${sent} forms were found`);
  console.log(`${sent} forms were sent with wrong input`);
  return errors;
}

// Each of `paths` that returns 403 or 404 has the layout `frame` ('admin' or 'student') and matches `textByStatus`.
// At least `minRefused` of them must return such a status.
export async function checkErrorPages(page, role, paths, { frame, textByStatus, minRefused }) {
  const answers = await page.evaluate(async (all) => {
    const out = [];
    for (const path of all) {
      const response = await fetch(path, { headers: { Accept: 'text/html' }, redirect: 'manual' });
      if (response.status !== 403 && response.status !== 404) await response.body?.cancel(); // it may be a stream
      else {
        const shown = new DOMParser().parseFromString(await response.text(), 'text/html');
        out.push({ path, status: response.status, text: shown.querySelector('main')?.textContent ?? '',
          frame: shown.querySelector('header [action="/logout"]') && (shown.body.matches('.managed') ? 'admin' : 'student') });
      }
    }
    return out;
  }, paths);
  assert.ok(answers.length >= minRefused, `${role}: only ${answers.length} of ${paths.length} paths are refused`);
  console.log(`${role}: ${answers.length} pages are missing or forbidden`);
  return answers.filter((a) => a.frame !== frame || !textByStatus[a.status]?.test(a.text))
    .map((a) => `${role} ${a.path}: ${a.status} in the frame ${a.frame} says ${a.text.trim()}`);
}
