package io.tidemark.cli.console.access;

import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Sampling;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.User;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The pages of ACLs, of users, and of a topic's readers. The lists can be large, so they are read only while a page shows them. */
public final class AccessPages {
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final String ALL = "";

    private final ClusterWatch watch;
    private final Lookup<String, AclPolicy> policies;
    private final Lookup<String, List<User>> users;

    /** Spares each refresh a pass over all ACLs. */
    private volatile @Nullable Readers lastReaders;

    /** @param view null while there is nothing to show */
    record Frame(@Nullable Object view, boolean isRefused, FieldValue topic, boolean isUnknownTopic) {}

    private AccessPages(Context context) {
        Admin admin = context.admin();
        Sampling sampling = context.sampling();
        this.watch = context.watch();
        this.policies =
                sampling.onDemand(PERIOD, "the ACLs", _ -> admin.describeAcls().join());
        this.users = sampling.onDemand(
                PERIOD, "the users", _ -> admin.describeUsers().join());
    }

    public static void addTo(Context context) {
        AccessPages pages = new AccessPages(context);
        context.routes().get(Section.ACCESS.path(), pages::acls);
        context.routes().get("users", pages::users);
        context.routes().get(Section.readers("").path(), pages::readers);
    }

    private Page acls(Request request) {
        return page("ACLs", "acls", policies.get(ALL).map(policy -> AclView.of(request, policy)), "");
    }

    private Page users(Request request) {
        List<Principal> superUsers =
                policies.get(ALL).find().map(AclPolicy::superUsers).orElse(List.of());
        return page("Users", "users", users.get(ALL).map(all -> UserView.of(request, all, superUsers)), "");
    }

    private Page readers(Request request) {
        String topic = request.text("topic").strip();
        Sample<ReaderView> view = policies.get(ALL).map(policy -> ReaderView.of(request, readersOf(policy, topic)));
        return page("Who may read a topic?", "readers", view, topic);
    }

    private Readers readersOf(AclPolicy policy, String topic) {
        Readers readers = lastReaders;
        if (readers == null
                || !readers.policy().equals(policy)
                || !readers.topic().equals(topic)) {
            readers = new Readers(policy, topic);
            lastReaders = readers;
        }
        return readers;
    }

    private Page page(String title, String template, Sample<?> view, String topic) {
        boolean isUnknown = watch.metadata()
                .find()
                .filter(cluster -> !cluster.topics().containsKey(topic))
                .isPresent();
        Frame frame = new Frame(view.value(), view.isRefused(), new FieldValue(topic), isUnknown);
        return Page.of(Section.ACCESS, title, template, frame, view);
    }
}
