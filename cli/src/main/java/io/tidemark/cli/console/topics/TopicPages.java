package io.tidemark.cli.console.topics;

import io.tidemark.cli.config.ConfigReader;
import io.tidemark.cli.console.change.Changes;
import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ConfigEntry;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** The pages of topics: the list, one topic, and their forms. */
public final class TopicPages {
    private static final Duration SETTINGS_PERIOD = Duration.ofSeconds(5);
    private static final Storage NO_STORAGE = Storage.of(new TreeMap<>(), 0);

    private final ClusterWatch watch;
    private final Changes changes;
    private final Lookup<String, List<ConfigEntry>> settings;

    private record Missing(String name, Link search) {}

    private TopicPages(Context context) {
        this.watch = context.watch();
        this.changes = context.changes();
        Admin admin = context.admin();
        this.settings = context.sampling()
                .onDemand(
                        SETTINGS_PERIOD,
                        "the topic's settings and their defaults",
                        name -> ConfigReader.ofTopic(
                                        admin, admin.describeLiveBrokers().join(), name)
                                .join());
    }

    public static void addTo(Context context) {
        TopicPages pages = new TopicPages(context);
        context.routes().get(Section.TOPICS.path(), pages::list);
        context.routes().get(Section.topic("").path(), pages::topic);
        context.routes().get(NewTopic.PATH, pages::newTopic);
        context.changes().offer(NewTopic.PATH, NewTopic::change);
        context.routes().get(SettingsForm.PATH, pages::editSettings);
        context.changes().offer(SettingsForm.PATH, SettingsForm::change, SettingsForm::correction);
        context.changes().offer(TopicActions.GROW_PATH, TopicActions::growth);
        context.changes().offer(TopicActions.DELETE_PATH, TopicActions::deletion);
    }

    private Page list(Request request) {
        Sample<Metadata> metadata = watch.metadata();
        Metadata cluster = metadata.value();
        if (cluster == null) {
            return Page.withoutData(Section.TOPICS, "Topics", metadata);
        }
        Sample<Storage> storage = watch.storage();
        TopicList view = TopicList.of(
                request, cluster.topics().values(), storage.find().orElse(NO_STORAGE), changes.areAllowed());
        return Page.of(Section.TOPICS, "Topics", "topics", view, metadata, storage);
    }

    private Page topic(Request request) {
        String name = request.required("name");
        Sample<Metadata> metadata = watch.metadata();
        Metadata cluster = metadata.value();
        if (cluster == null) {
            return Page.withoutData(Section.TOPICS, name, metadata);
        }
        Metadata.Topic topic = cluster.topics().get(name);
        if (topic == null) {
            Missing view = new Missing(name, Section.TOPICS.link().with("search", name));
            return Page.of(Section.TOPICS, name, "topic-missing", view, metadata);
        }
        Sample<Storage> storage = watch.storage();
        Sample<List<ConfigEntry>> entries = settings.get(name);
        Storage held = storage.find().orElse(NO_STORAGE);
        PartitionMap.Facts facts = new PartitionMap.Facts(
                topic,
                watch.live().find().orElse(cluster).brokers(),
                Outage.of(watch).keySet(),
                held);
        TopicDetails view = new TopicDetails(
                TopicSummary.of(topic, held),
                storage.isRefused() ? List.of() : charts(name),
                TopicSettings.of(topic.configs(), entries.find().orElse(List.of())),
                PartitionMap.of(request, facts),
                changes.areAllowed() ? TopicActions.of(request, topic) : null);
        return Page.of(Section.TOPICS, name, "topic", view, metadata, storage, entries);
    }

    private Page editSettings(Request request) {
        String name = request.required("name");
        Sample<Metadata> metadata = watch.metadata();
        Metadata.Topic topic =
                metadata.find().map(cluster -> cluster.topics().get(name)).orElse(null);
        if (topic == null || !changes.areAllowed()) {
            // That page gives the reason.
            return topic(request);
        }
        String title = "Settings of " + name;
        Sample<List<ConfigEntry>> entries = settings.get(name);
        if (entries.value() == null && entries.failure() == null) {
            return Page.withoutData(Section.TOPICS, title, entries);
        }
        SettingsForm form =
                SettingsForm.of(request, topic.configs(), entries.find().orElse(List.of()));
        return Page.of(Section.TOPICS, title, "topic-edit", form, metadata, entries);
    }

    private List<Chart> charts(String name) {
        return List.of(
                Chart.of("bytes-in", "Bytes in", Chart.Unit.BYTES_PER_SECOND, watch.bytesIn(name)),
                Chart.of("records-in", "Records in", Chart.Unit.PER_SECOND, watch.recordsIn(name)));
    }

    private Page newTopic(Request request) {
        return Page.of(Section.TOPICS, "New topic", "topic-new", NewTopic.of(request, changes.areAllowed()));
    }
}
