// Compares the boxes of a page: no line of text and no control may overlap another, or be cut off.

// Runs in the page, so it can use nothing from this module.
function measure() {
  const tolerance = 2; // pixels
  const controls = 'input, select, textarea, button, a.button';
  const describe = (node) => `"${(node.textContent.trim() || node.name || node.nodeName).slice(0, 40)}"`;
  const ancestors = (element) => (element === document.body ? [] : [element, ...ancestors(element.parentElement)]);
  const isForScreenReaders = (element) => ancestors(element).some((outer) => {
    const { width, right, bottom } = outer.getBoundingClientRect();
    return getComputedStyle(outer).position === 'absolute' && (width <= 1 || right < 0 || bottom + scrollY <= 0);
  });
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true, opacityProperty: true })
    && !isForScreenReaders(element);

  // The boxes of consecutive lines overlap by design, so only the height of the letters counts.
  function linesOf(text) {
    const range = new Range();
    range.selectNode(text);
    return [...range.getClientRects()].map(({ left, right, top, bottom, height }) => (
      { left, right, top: top + height / 6, bottom: bottom - height / 6 }));
  }

  // Addresses, codes and very long words may have to be split.
  function splitWordsOf(text) {
    return [...text.data.matchAll(/(?<=^|\s)\p{L}{2,13}(?=[.,:]?(\s|$))/gu)].filter(({ 0: word, index }) => {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      // A styled first letter has a box of its own, on the same line.
      const parts = [...range.getClientRects()].filter(({ width }) => width > 0);
      return parts.some(({ top }) => top > parts[0].top + parts[0].height / 2);
    }).map(([word]) => word);
  }

  const faults = new Set();
  const boxes = [];
  function add(node, element, box) {
    const visible = { ...box };
    const isOutside = (limit, from, to) => visible[from] < limit[from] - tolerance || visible[to] > limit[to] + tolerance;
    let bar = null;
    for (const outer of ancestors(element)) {
      const style = getComputedStyle(outer);
      const limit = outer.getBoundingClientRect();
      for (const [overflow, from, to] of [[style.overflowX, 'left', 'right'], [style.overflowY, 'top', 'bottom']]) {
        if (overflow === 'visible' && !outer.matches(controls)) continue;
        const scrolls = ['auto', 'scroll'].includes(overflow) && !outer.closest('nav');
        if (!scrolls && isOutside(limit, from, to)) faults.add(`${describe(node)} is cut off`);
        visible[from] = Math.max(visible[from], limit[from]);
        visible[to] = Math.min(visible[to], limit[to]);
        if (visible[from] >= visible[to]) return;
      }
      if (['fixed', 'sticky'].includes(style.position)) bar = outer;
      if (style.position === 'fixed') break;
    }
    if (isOutside({ left: 0, right: document.documentElement.clientWidth }, 'left', 'right')) {
      faults.add(`${describe(node)} leaves the screen`);
    }
    boxes.push({ node, bar, ...visible });
  }

  // A bar may cover what can be scrolled out from under it. At the end of the page, nothing more can be.
  scrollTo({ top: document.documentElement.scrollHeight, behavior: 'instant' });
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text = texts.nextNode(); text; text = texts.nextNode()) {
    if (!text.data.trim() || !isShown(text.parentElement) || text.parentElement.matches('details:not([open])')) continue;
    for (const line of linesOf(text)) add(text, text.parentElement, line);
    for (const word of splitWordsOf(text)) faults.add(`"${word}" is split between lines`);
  }
  for (const element of document.querySelectorAll(`${controls}, body > header img`)) {
    // A poster's button is an invisible area over the whole image. Its label has been added as text.
    if (element.matches('.poster button')) continue;
    if (isShown(element)) add(element, element, element.getBoundingClientRect().toJSON());
  }
  const layerOf = ({ bar }) => (bar?.getBoundingClientRect().top < innerHeight / 2 ? bar : null);
  const overlap = (a, b, from, to) => Math.min(a[to], b[to]) - Math.max(a[from], b[from]) > tolerance;
  boxes.forEach((a, index) => {
    for (const b of boxes.slice(index + 1)) {
      if (!overlap(a, b, 'top', 'bottom') || !overlap(a, b, 'left', 'right')) continue;
      if (layerOf(a) === layerOf(b) && !a.node.contains(b.node) && !b.node.contains(a.node)) {
        faults.add(`${describe(a.node)} overlaps ${describe(b.node)}`);
      }
    }
  });
  scrollTo({ top: 0, behavior: 'instant' });
  return [...faults];
}

// Returns a sentence for each fault. Content that the reader can scroll to is not cut off, except in a menu.
export const layoutFaults = (page) => page.evaluate(measure);
