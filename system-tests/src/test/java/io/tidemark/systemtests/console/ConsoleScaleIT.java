package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.support.Units;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What each page costs with 2,000 topics, 20,000 partitions and 1,000 groups, and with a tenth of that. Both clusters run at once and
 * their requests alternate, so that the machine's load affects both alike. Prints every figure before it judges any.
 * {@code -Dtidemark.topics} sets another size, from 600.
 */
@Tag("slow")
final class ConsoleScaleIT {
    private static final int TOPICS = Integer.getInteger("tidemark.topics", 2_000);
    private static final int FACTOR = 10;
    private static final int WARM_UP_REQUESTS = 30;
    private static final int REQUESTS = 51;
    private static final Duration SAMPLING_TIME = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> HEAP = Map.of("TIDEMARK_HEAP_OPTS", "-Xmx256m");

    private final HttpClient http = client();
    private final SoftAssertions limits = new SoftAssertions();
    private List<Size> sizes;

    private record Size(FilledCluster cluster, ConsoleProcess console) {}

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldCostAtMostTenTimesAsMuchForTenTimesTheCluster(@TempDir Path directory) throws IOException {
        try (FilledCluster small = new FilledCluster(directory.resolve("small"), TOPICS / FACTOR);
                FilledCluster large = new FilledCluster(directory.resolve("large"), TOPICS)) {
            small.start();
            large.start();
            try (ConsoleProcess ofSmall = console(directory, small);
                    ConsoleProcess ofLarge = console(directory, large)) {
                sizes = List.of(new Size(small, ofSmall), new Size(large, ofLarge));
                comparePages();
                compareSampling();
                compareChanges();
            }
        }
        limits.assertAll();
    }

    private static ConsoleProcess console(Path directory, FilledCluster cluster) throws IOException {
        return new ConsoleProcess(directory, List.of("-b", cluster.bootstrap(), "--allow-changes"), HEAP);
    }

    private void comparePages() {
        Function<FilledCluster, String> topics = cluster ->
                Units.count(cluster.topics()) + " topics, " + Units.count(10L * cluster.topics()) + " partitions";
        Function<FilledCluster, String> groups = cluster -> "<dd>" + Units.count(cluster.groups()) + "</dd>";
        Function<FilledCluster, String> wide = cluster -> Units.count(cluster.partitions(0));
        compare("", cluster -> "Healthy");
        compare("topics", topics);
        compare("topics?sort=Size", topics);
        compare("topics?sort=Name&search=name-1", cluster -> "name-10");
        compare("topic?name=name-1", cluster -> "name-1");
        compare("topic?name=wide", wide);
        compare("new-topic", cluster -> "New topic");
        compare("records", cluster -> "name-1");
        compare("records?topic=wide", cluster -> "The page is full");
        compare("groups", groups);
        compare("groups?sort=Lag+in+records", wide);
        compare("group?id=name-1", cluster -> "Partition");
        compare("group?id=wide", wide);
        compare("transactions", cluster -> "Transactions");
        compare("clients", cluster -> "Clients");
        compare("moves", cluster -> "Rebalance");
    }

    private void compareChanges() {
        compare(
                "the dry run of a seek",
                size -> post(size, "group-seek", "id=wide&to=latest"),
                cluster -> "Nothing is changed yet");
        compare("a plan", size -> post(size, "plan", "goal=set-rf&set-rf=wide%3D2"), cluster -> "plan-apply");
        compare("a paused reassignment", this::startAndPause, cluster -> "reassignment-resume");
    }

    private URI startAndPause(Size size) {
        URI change = post(size, "plan-apply", "id=1&batch=1");
        assertThat(get(post(size, "change", change.getQuery())).body()).contains("Done");
        return size.console.url().resolve("reassignment?id=" + size.cluster.pauseReassignment());
    }

    private void compare(String page, Function<FilledCluster, String> expected) {
        compare("/" + page, size -> get(URI.create(size.console.url(page))).uri(), expected);
    }

    /**
     * @param open returns the address that a browser would request every second
     * @param expected shows that the page has its data
     */
    private void compare(String name, Function<Size, URI> open, Function<FilledCluster, String> expected) {
        List<URI> pages = new ArrayList<>();
        long[] bytes = new long[sizes.size()];
        for (Size size : sizes) {
            URI page = open.apply(size);
            String text = expected.apply(size.cluster);
            await(name)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(300))
                    .untilAsserted(() -> assertThat(get(page).body())
                            .contains(text)
                            .doesNotContain("not measured yet", "notice busy", "notice bad", "Cannot read"));
            bytes[pages.size()] = get(page).body().getBytes(StandardCharsets.UTF_8).length;
            pages.add(page);
        }
        double[][] ms = new double[pages.size()][WARM_UP_REQUESTS + REQUESTS];
        for (int request = 0; request < WARM_UP_REQUESTS + REQUESTS; request++) {
            for (int size = 0; size < pages.size(); size++) {
                long startNs = System.nanoTime();
                get(pages.get(size));
                ms[size][request] = (System.nanoTime() - startNs) / 1e6;
            }
        }
        double[] small = sorted(ms[0]);
        double[] large = sorted(ms[1]);
        judge(name + ", median", "ms", small[REQUESTS / 2], large[REQUESTS / 2]);
        // On a busy machine the median is mostly the wait for a core, which would hide a page that grows.
        judge(name + ", fastest", "ms", small[0], large[0]);
        judge(name, "kB", bytes[0] / 1e3, bytes[1] / 1e3);
    }

    private static double[] sorted(double[] ms) {
        return Arrays.stream(ms).skip(WARM_UP_REQUESTS).sorted().toArray();
    }

    /** While no page is open. */
    private void compareSampling() {
        List<Duration> before = processorTimes();
        List<Duration> after =
                await().pollDelay(SAMPLING_TIME).atMost(TIMEOUT).until(this::processorTimes, times -> true);
        judge(
                "processor time in " + SAMPLING_TIME.toSeconds() + " s of sampling",
                "s",
                after.get(0).minus(before.get(0)).toMillis() / 1e3,
                after.get(1).minus(before.get(1)).toMillis() / 1e3);
    }

    private List<Duration> processorTimes() {
        return sizes.stream().map(size -> size.console.processorTime()).toList();
    }

    private void judge(String name, String unit, double small, double large) {
        System.out.printf(Locale.ROOT, "%-42s %8.2f %8.2f %-2s %5.1f times%n", name, small, large, unit, large / small);
        limits.assertThat(large).as("%s, in %s", name, unit).isLessThanOrEqualTo(FACTOR * small);
    }

    /** Returns the page that the form leads to. On a new connection, because Java's client repeats no POST whose idle one was closed. */
    private static URI post(Size size, String path, String form) {
        return send(
                        client(),
                        HttpRequest.newBuilder(URI.create(size.console.url(path)))
                                .POST(HttpRequest.BodyPublishers.ofString(form)))
                .uri();
    }

    private HttpResponse<String> get(URI page) {
        return send(http, HttpRequest.newBuilder(page));
    }

    private static HttpClient client() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request) {
        try {
            HttpResponse<String> response =
                    client.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response::body).isEqualTo(200);
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
