// Adds to a page what lets it fit the window, and what CSS cannot derive: where names may break, and which tables have no room for their columns.
(() => {
  "use strict";

  // After a separator, but not inside a number or an IP address. Browsers break after a hyphen by themselves.
  const BETWEEN_WORDS = /(?<=[\p{L}\p{N}][._/=,@])(?=\p{L})|(?<=\p{L}[._=,])(?=\p{N})|(?<=\p{N}_)/u;
  const WITHIN_WORD = /(?<=\p{Ll})(?=\p{Lu})|(?<=:)/u;
  const MAX_WORD = 24;
  const TOO_LONG = new RegExp(`[^\\s-]{${MAX_WORD}}(?=[^\\s\\p{M}-])`, "gu");
  const TABLES = ".scroll > table:not(.replica-map *)";
  let stacked = new WeakSet();

  // Only a word that could widen its column without bound is cut, at its capitals and colons if it has any.
  function pieces(text) {
    return text
      .split(BETWEEN_WORDS)
      .flatMap((part) => (part.search(TOO_LONG) < 0 ? part : part.split(WITHIN_WORD)))
      .flatMap((part) => part.replace(TOO_LONG, "$&\0").split("\0"));
  }

  // Unlike an invisible space, <wbr> is not copied with the name. It would also break a line that is meant to be cut short.
  function allowBreaks(page) {
    const texts = [];
    const walker = page.createTreeWalker(page.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) texts.push(walker.currentNode);
    for (const text of texts) {
      const parent = text.parentElement;
      if (!parent.closest(".name, .aside, code") || parent.closest("pre, .record, .limit, .on-broker")) continue;
      const parts = pieces(text.data);
      if (parts.length > 1) text.replaceWith(...parts.flatMap((part) => [page.createElement("wbr"), part]).slice(1));
    }
  }

  function labelCells(page) {
    for (const table of page.querySelectorAll(TABLES)) {
      const labels = [...(table.tHead?.rows[0].cells ?? [])].map((cell) => cell.textContent);
      table.querySelectorAll("td").forEach((cell) => (cell.dataset.label = labels[cell.cellIndex] ?? ""));
    }
  }

  function fit(page) {
    allowBreaks(page);
    labelCells(page);
  }

  // A table stays stacked until the window changes, so that changing figures do not make it flicker. A refresh removes the class.
  function stack() {
    const tables = [...document.querySelectorAll(TABLES)];
    const mark = () => tables.forEach((table) => table.classList.toggle("stacked", stacked.has(table)));
    mark();
    for (const table of tables) {
      if (table.parentElement.scrollWidth > table.parentElement.clientWidth) stacked.add(table);
    }
    mark();
  }

  fit(document);
  stack();
  window.addEventListener("resize", () => {
    stacked = new WeakSet();
    stack();
  });
  document.addEventListener("toggle", stack, true);
  document.addEventListener("refreshed", stack);
  document.addEventListener("fetched", (event) => fit(event.detail));
})();
