package io.tidemark.systemtests.console;

import java.util.ArrayList;
import java.util.List;

/** Measures whether a page fits a phone, half a screen and a laptop. */
record LayoutRules(Browser browser) {
    private static final List<Integer> WIDTHS = List.of(390, 900, Browser.WIDE);

    /**
     * Only the map of replicas may scroll sideways, since it has a column for each broker. A word has up to 16 letters here, and is no part of
     * a record or a command's output. Charts take their new size before the next frame.
     */
    private static final String FAULTS = """
            return new Promise(requestAnimationFrame).then(() => {
              const faults = [...document.querySelectorAll('html, .card, .scroll:not(.replica-map *), th, td')]
                .filter(e => e.checkVisibility() && e.scrollWidth > e.clientWidth)
                .map(e => `${e.scrollWidth - e.clientWidth} px cut off in ${e.cloneNode().outerHTML}`);
              const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
              const range = document.createRange();
              for (let text; (text = texts.nextNode()); ) {
                if (text.parentElement.closest('pre, .record')) continue;
                for (const word of text.data.matchAll(/(?<![a-z0-9])[a-z]{2,16}(?![a-z0-9])/gi)) {
                  range.setStart(text, word.index);
                  range.setEnd(text, word.index + word[0].length);
                  const boxes = [...range.getClientRects()];
                  if (boxes.some(box => box.top > boxes[0].top + boxes[0].height / 2)) {
                    faults.push(`a line breaks in "${word[0]}" of ${text.parentElement.textContent}`);
                  }
                }
              }
              return faults;
            })""";

    /** Of the page that the browser shows now. Leaves the browser wide. */
    List<String> faults() {
        List<String> faults = new ArrayList<>();
        for (int width : WIDTHS) {
            browser.resize(width);
            browser.strings(FAULTS).forEach(fault -> faults.add("at " + width + " px, " + fault));
        }
        if (browser.count("table.stacked") > 0) {
            faults.add("at " + Browser.WIDE + " px, a table has no room for its columns");
        }
        return faults;
    }
}
