// Follows the numbered steps of docs/guide/en word for word: each bold label is found on the page, in the order of the
// text, and used as a reader would use it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

// The label has to be on the page, but the reader does not use it: it is an alternative, or only named.
export const see = Symbol('see');
// The label belongs to a case that the reader is not in: “If you have several courses, …”.
export const otherCase = Symbol('other case');

// {section: the bold labels of each numbered step}, for the sections that have steps.
export function stepsOf(guide) {
  const text = readFileSync(new URL(`../../docs/guide/en/${guide}.md`, import.meta.url), 'utf8');
  const labelsOf = (step) => [...step.replace(/\s+/g, ' ').matchAll(/\*\*(.+?)\*\*/g)].map((found) => found[1]);
  const sections = text.split(/^## /m).slice(1)
    .map((section) => [section.split('\n')[0], (section.match(/^\d+\. .*(\n {3}.*)*/gm) ?? []).map(labelsOf)]);
  return Object.fromEntries(sections.filter(([, steps]) => steps.length > 0));
}

const escaped = (label) => label.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
// A label may go on with a unit or a count: “Price, rubles”, “Message (3)”.
const patternOf = (label) => new RegExp(`^\\s*${escaped(label)}(\\s*$|[,:] |\\s+[(\\d])`);

function locatorsOf(page, label) {
  const name = patternOf(label);
  const shown = (locator) => locator.locator('visible=true').first();
  const buttonsIn = (part) => part.getByRole('button', { name }).or(part.getByRole('link', { name }))
    .or(part.locator('summary').filter({ hasText: name }));
  return {
    field: shown(page.getByLabel(name).and(page.locator('input, select, textarea'))),
    button: shown(buttonsIn(page.getByRole('main'))),
    menuEntry: shown(buttonsIn(page.getByRole('banner'))),
    // For screen readers, the button of a row goes on with the row's name.
    rowButton: shown(page.locator('main :is(a, button):has(.sr-only)').filter({ hasText: new RegExp(`^\\s*${escaped(label)} `) })),
    list: shown(page.locator('select').filter({ has: page.locator('option').filter({ hasText: name }) })),
    text: shown(page.getByText(name)),
  };
}

async function click(page, target) {
  if (await target.evaluate((element) => element.matches('details[open] > summary'))) return;
  await target.click();
  await page.waitForLoadState();
  assert.deepEqual(await page.locator('.error[role=alert]:visible').allInnerTexts(), []);
}

// `action`: a text to enter or select, a function that gets the page, a symbol from above, or nothing for a click.
async function use(page, label, action) {
  if (action === otherCase) return;
  const found = locatorsOf(page, label);
  await Object.values(found).reduce((any, locator) => any.or(locator)).first().waitFor();
  const has = async (kind) => await found[kind].count() > 0;
  if (typeof action === 'function') await action(page);
  else if (typeof action === 'string') {
    const isList = await found.field.evaluate((field) => field.matches('select'));
    await (isList ? found.field.selectOption({ label: action }) : found.field.fill(action));
  } else if (action === see) return;
  else if (await has('button')) await click(page, found.button);
  else if (await has('rowButton')) await click(page, found.rowButton);
  else if (await has('field')) await found.field.check();
  else if (await has('menuEntry')) await click(page, found.menuEntry);
  else if (await has('list')) await found.list.selectOption({ label });
}

// `plan` has the actions by label, and under a step's number a function for what that step says in plain words. It runs
// after the step's labels. A label that occurs several times may have an array of actions.
export async function followSteps(page, steps, plan) {
  const named = new Set(steps.flat());
  assert.deepEqual(Object.keys(plan).filter((key) => !named.has(key) && !(key <= steps.length)), [], 'not in the guide');
  const seen = {};
  await plan[0]?.(page);
  for (const [index, labels] of steps.entries()) {
    for (const label of labels) {
      seen[label] = (seen[label] ?? -1) + 1;
      await use(page, label, Array.isArray(plan[label]) ? plan[label][seen[label]] : plan[label]).catch((error) => {
        throw new Error(`step ${index + 1}, “${label}”: ${error.message}`);
      });
    }
    await plan[index + 1]?.(page);
  }
}
