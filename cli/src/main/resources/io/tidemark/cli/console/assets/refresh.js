// Requests the page again every second, and changes only what differs, so that focus, selection and typed text stay.
// Children with an id are matched by it, the others by their order. An element with data-keep belongs to a script.
(() => {
  "use strict";

  const PERIOD_MS = 1000;
  const TIMEOUT_MS = 10000;
  const stale = document.getElementById("stale");
  const pause = document.getElementById("pause");
  let shownAt = Date.now();
  let isPaused = false;
  let isLoading = false;
  let failure = "";

  function patch(old, next) {
    if (old.nodeType !== Node.ELEMENT_NODE) {
      if (old.nodeValue !== next.nodeValue) old.nodeValue = next.nodeValue;
    } else if (!old.hasAttribute("data-keep") && !old.isEqualNode(next) && !isInUse(old)) {
      patchAttributes(old, next);
      patchChildren(old, next);
    }
  }

  // Changing the options of a list would close it, or move its choice.
  function isInUse(element) {
    return element.matches("select, textarea") && element === document.activeElement;
  }

  function patchAttributes(old, next) {
    for (const name of new Set([...old.getAttributeNames(), ...next.getAttributeNames()])) {
      const value = next.getAttribute(name);
      if (name === "open" || value === old.getAttribute(name)) continue;
      if (value === null) old.removeAttribute(name);
      else old.setAttribute(name, value);
    }
  }

  function patchChildren(old, next) {
    const key = (node) => `${node.nodeName} ${node.getAttribute?.("id") ?? ""}`;
    const unused = new Map();
    for (const child of old.childNodes) {
      if (!unused.has(key(child))) unused.set(key(child), []);
      unused.get(key(child)).push(child);
    }
    const children = [...next.childNodes].map((child) => {
      const match = unused.get(key(child))?.shift();
      if (match) patch(match, child);
      return match ?? child;
    });
    unused.forEach((nodes) => nodes.forEach((node) => node.remove()));
    let place = old.firstChild;
    for (const child of children) {
      if (child === place) place = place.nextSibling;
      else old.insertBefore(child, place);
    }
  }

  function show(page) {
    const focused = document.activeElement;
    document.dispatchEvent(new CustomEvent("fetched", { detail: page }));
    document.title = page.title;
    patchChildren(document.body, page.body);
    // A row that moves loses the focus.
    if (focused?.isConnected && focused !== document.activeElement) focused.focus({ preventScroll: true });
    shownAt = Date.now();
    document.dispatchEvent(new Event("refreshed"));
  }

  function tellIfStale() {
    const reason = isPaused ? "Updates are paused." : failure;
    stale.hidden = !reason;
    if (stale.firstChild.textContent !== reason) stale.firstChild.textContent = reason;
    stale.lastChild.textContent = `This page is ${Math.round((Date.now() - shownAt) / 1000)} s old.`;
  }

  // XMLHttpRequest parses the page itself; with fetch, the policy of trusted types would have to allow a parser.
  function load() {
    return new Promise((resolve) => {
      const request = new XMLHttpRequest();
      request.open("GET", location.href);
      request.responseType = "document";
      request.timeout = TIMEOUT_MS;
      request.onloadend = () => resolve(request);
      request.send();
    });
  }

  function whyNoPage(status) {
    return status === 403
      ? "The console was started again. Open the new address that it printed."
      : "The console does not respond. Is tidemark console still running, with this address?";
  }

  async function refresh() {
    setTimeout(refresh, PERIOD_MS);
    tellIfStale();
    if (isPaused || document.hidden || isLoading) return;
    isLoading = true;
    const { status, response: page } = await load();
    isLoading = false;
    failure = page ? "" : whyNoPage(status);
    if (page && !isPaused) show(page);
    tellIfStale();
  }

  // A failure may be the response to a form, which a GET would not repeat.
  if (document.getElementById("failure")) return;
  pause.hidden = false;
  pause.addEventListener("click", () => {
    isPaused = !isPaused;
    pause.textContent = isPaused ? "Resume updates" : "Pause updates";
    tellIfStale();
  });
  setTimeout(refresh, PERIOD_MS);
})();
