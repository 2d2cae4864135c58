package io.tidemark.systemtests.console;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * What a user does and sees in one tab. A page patches itself every second, so no element is kept: an action finds its element anew and
 * waits for it, and a read takes one step in the page and does not wait.
 */
final class Browser {
    static final int WIDE = 1360;

    private static final int HEIGHT = 900;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MAX_ATTEMPTS = 3;

    private final Chromium chromium;
    private final RemoteWebDriver driver;

    Browser(Chromium chromium) {
        this.chromium = chromium;
        this.driver = chromium.driver();
        driver.manage().timeouts().implicitlyWait(PATIENCE);
    }

    /** A window cannot be as narrow as a phone, so this sets the size of the page. */
    void resize(int width) {
        chromium.devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", HEIGHT, "deviceScaleFactor", 1, "mobile", false));
    }

    void open(String url) {
        driver.get(url);
    }

    /** Clicks the link or button with this text, and waits for the page that it leads to. */
    void follow(String text) {
        By control = By.xpath("(//main//a | //main//button)[normalize-space()='" + text + "']");
        leaveBy(() -> on(control, WebElement::click));
    }

    /** Waits for the page that {@code action} leads to. */
    void leaveBy(Runnable action) {
        markPage();
        action.run();
        driver.findElement(By.cssSelector("html:not([data-marked]) main"));
    }

    /** The mark survives a refresh, but no reload. */
    void markPage() {
        run("document.documentElement.dataset.marked = ''");
    }

    boolean isMarkedPage() {
        return count("html[data-marked]") == 1;
    }

    void click(String selector) {
        on(By.cssSelector(selector), WebElement::click);
    }

    /** Replaces the text of the field with this name. */
    void fill(String name, String text) {
        on(By.cssSelector("input[name='" + name + "']:not([type=hidden])"), field -> {
            field.clear();
            field.sendKeys(text);
        });
    }

    /** Types into whatever has the focus. */
    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Presses Tab until such an element has the focus. */
    void tabTo(String selector) {
        driver.findElement(By.cssSelector(selector));
        for (int left = count("a, button, input, select, textarea, summary, [tabindex]"); left >= 0; left--) {
            press(Keys.TAB);
            if (hasFocus(selector)) {
                return;
            }
        }
        throw new AssertionError("Tab does not reach " + selector);
    }

    boolean hasFocus(String selector) {
        return (Boolean) run("return document.activeElement.matches(arguments[0])", selector);
    }

    /** Waits until the page has patched itself once more. */
    void awaitRefresh() {
        driver.executeAsyncScript("document.addEventListener('refreshed', () => arguments[0](), {once: true})");
    }

    /** The rendered text of all such elements, with single spaces between words. */
    String text(String selector) {
        return String.join(
                        " ",
                        strings("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText)", selector))
                .replaceAll("\\s+", " ")
                .strip();
    }

    int count(String selector) {
        return ((Number) run("return document.querySelectorAll(arguments[0]).length", selector)).intValue();
    }

    /** Runs a script that returns an array. */
    List<String> strings(String script, Object... arguments) {
        return ((List<?>) run(script, arguments)).stream().map(String::valueOf).toList();
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    private void on(By locator, Consumer<WebElement> action) {
        for (int attempt = 1; ; attempt++) {
            try {
                action.accept(driver.findElement(locator));
                return;
            } catch (StaleElementReferenceException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
