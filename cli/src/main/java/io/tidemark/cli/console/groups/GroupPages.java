package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.admin.GroupList;
import java.util.Optional;

/** The pages of consumer groups. */
public final class GroupPages {
    private final Context context;
    private final KnownGroups known = new KnownGroups();
    private final GroupWatch watch;

    private GroupPages(Context context) {
        this.context = context;
        this.watch = new GroupWatch(context.admin().groups(), known, context.sampling());
    }

    public static void addTo(Context context) {
        GroupPages pages = new GroupPages(context);
        context.routes().get(Section.GROUPS.path(), pages::all);
        context.routes().get("group", pages::one);
        context.changes().offer(SeekForm.PATH, SeekForm::change, SeekForm::correction);
        context.changes().offer(DeleteForm.PATH, DeleteForm::change);
    }

    private Page all(Request request) {
        Sample<GroupList> list = watch.list();
        Sample<?> lags = watch.lags();
        long nowMs = context.sampling().clock().wallMs();
        return list.find()
                .map(found -> GroupListView.of(request, found, known.entries(), nowMs))
                .map(view -> Page.of(Section.GROUPS, "Groups", "groups", view, list, lags))
                .orElseGet(() -> Page.withoutData(Section.GROUPS, "Groups", list));
    }

    private Page one(Request request) {
        String id = request.text("id");
        String title = Group.title(id);
        Sample<Optional<Group>> sample = watch.group(id);
        if (sample.find().isEmpty()) {
            return Page.withoutData(Section.GROUPS, title, sample);
        }
        return sample.find()
                .orElseThrow()
                .map(group ->
                        GroupView.of(request, group, known, context.changes().areAllowed()))
                .map(view -> Page.of(Section.GROUPS, title, "group", view, sample))
                .orElseGet(() -> Page.message(
                        Section.GROUPS,
                        title,
                        "This group does not exist. It appears here once a consumer joins it or commits an offset.",
                        sample));
    }
}
