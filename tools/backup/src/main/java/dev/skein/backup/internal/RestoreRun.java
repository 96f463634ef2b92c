package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.Increment;
import dev.skein.backup.internal.format.Storage;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.model.RestoreReport;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.backup.v1.BeginRestoreRequest;
import dev.skein.proto.backup.v1.BeginRestoreResponse;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.HashedKey;
import dev.skein.proto.backup.v1.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One restore. The names and all checksums are checked before the cluster is changed, and all namespaces are filled
 * before the first becomes visible.
 */
public final class RestoreRun {

    private final BackupCalls calls;
    private final Storage directory;
    private final RestoreOptions options;
    private final TransferMeter meter;
    private final List<String> notes = new ArrayList<>();

    public RestoreRun(SkeinClient client, Storage directory, RestoreOptions options) {
        this.calls = new BackupCalls(client);
        this.directory = directory;
        this.options = options;
        this.meter = new TransferMeter(options.bytesPerSecond(), options.progress(), System::nanoTime);
    }

    public RestoreReport run() {
        return BackupDirectory.open(directory).read(this::restore);
    }

    private RestoreReport restore(BackupDirectory newest) {
        RestorePoint point = RestorePoint.choose(newest, options, calls);
        BackupDirectory backup = point.backup();
        List<RestorePlan> plans = point.plans();
        noteChoice(point, newest);
        if (options.newName().isPresent() && plans.size() != 1) {
            List<String> names = plans.stream().map(RestorePlan::name).toList();
            String text = Checks.text("namespaces", names, "exactly one, to restore under a new name");
            throw new SkeinException(Reason.INVALID_ARGUMENT, text, RetryAdvice.NEVER, Map.of());
        }
        CredentialCopy credentials = new CredentialCopy(calls);
        Increment listing = backup.lastWithRevocations();
        List<HashedKey> keys = options.keys() ? CredentialCopy.readKeys(point, notes::add) : List.of();
        List<BeginRestoreRequest> requests =
                plans.stream().map(plan -> request(point, plan)).toList();
        checkNames(requests);
        checkBlocks(plans);
        long until = RestorePlan.untilMillis(point.options());
        LateLetters letters = new LateLetters(backup, plans, until);
        credentials.restoreRevocations(backup, listing, notes::add);
        if (!backup.equals(newest)) {
            credentials.restoreRevocations(newest, newest.lastWithRevocations(), _ -> {});
        }
        int keysAdded = credentials.restoreKeys(keys, notes::add);
        long fileBytes = plans.stream()
                .flatMap(RestorePlan::files)
                .mapToLong(file -> file.record().getBeforeChannels().getBytes())
                .sum();
        boolean current = point.erased().isRecorded()
                && listing.revocationsIncrement() == backup.catalog().getIncrements();
        if (options.until().isPresent() && !current) {
            notes.add("messages of users whom another cluster erased after the restored time can come back, so erase"
                    + " them again: the last increment has no list of erased users");
        }
        List<RestoreReport.Namespace> restored = new ArrayList<>();
        for (int i = 0; i < plans.size(); i++) {
            restored.add(fill(point, plans.get(i), fileBytes));
        }
        for (int i = 0; i < plans.size(); i++) {
            finish(point, plans.get(i), requests.get(i), letters);
        }
        notes.addAll(letters.notes());
        meter.add(1, 0, 0);
        return new RestoreReport(restored, keysAdded, notes);
    }

    private void checkBlocks(List<RestorePlan> plans) {
        try (FileThreads readers = FileThreads.readers()) {
            readers.forEach(plans.stream().flatMap(RestorePlan::files).toList(), file -> {
                file.checkBlocks();
                meter.add(0, 0, 0);
            });
        }
    }

    private BeginRestoreRequest request(RestorePoint point, RestorePlan plan) {
        NamespaceSpec.Builder spec = plan.spec().toBuilder();
        options.newName().ifPresent(spec::setName);
        options.homeRegion().ifPresent(region -> spec.setHomeRegion(region).clearAutoHome());
        options.regions().ifPresent(regions -> spec.clearRegions().addAllRegions(regions));
        options.retentionAge().ifPresent(age -> spec.getRetentionBuilder().setAgeMs(age.toMillis()));
        if (options.shards() != 0) {
            spec.setShards(options.shards());
        }
        SurvivalGoal goal = switch (options.survivalGoal()) {
            case ZONE -> SurvivalGoal.SURVIVAL_GOAL_ZONE;
            case REGION -> SurvivalGoal.SURVIVAL_GOAL_REGION;
            default -> SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED;
        };
        if (goal != SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED && goal != spec.getSurvivalGoal()) {
            spec.setSurvivalGoal(goal).clearVoters();
        }
        // A copy under another name is a new namespace to API keys: two tenants may start from one template.
        boolean copy = !spec.getName().equals(plan.name());
        return BeginRestoreRequest.newBuilder()
                .setSpec(spec)
                .setAccess(copy ? plan.access().toBuilder().clearOrigin().build() : plan.access())
                .setRestoreId(point.restoreId(plan))
                .setAdaptHomeRegion(options.homeRegion().isEmpty())
                .setAdaptSurvivalGoal(goal == SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED)
                .build();
    }

    private void noteChoice(RestorePoint point, BackupDirectory newest) {
        notes.addAll(point.notes());
        if (!point.backup().equals(newest)) {
            notes.add("the restore continues with increment "
                    + point.backup().catalog().getIncrements()
                    + ", with which it began; messages, deletions and erasures of later increments are not restored");
        }
        if (!point.options().until().equals(options.until())) {
            notes.add("the restore continues with the time "
                    + point.options().until().orElseThrow() + ", with which it began");
        }
    }

    /** An interrupted restore may have finished some namespaces. If it has finished all, there is nothing to resume. */
    private void checkNames(List<BeginRestoreRequest> requests) {
        List<String> finished = new ArrayList<>();
        for (BeginRestoreRequest request : requests) {
            BeginRestoreResponse found =
                    calls.beginRestore(request.toBuilder().setValidateOnly(true).build());
            if (found.getResumed() && !found.getNamespace().getRestoring()) {
                finished.add(request.getSpec().getName());
            }
        }
        if (!finished.isEmpty() && finished.size() == requests.size()) {
            String text = "this backup has already been restored as " + String.join(", ", finished);
            throw new SkeinException(Reason.ALREADY_EXISTS, text, RetryAdvice.NEVER, Map.of());
        }
    }

    private RestoreReport.Namespace fill(RestorePoint point, RestorePlan plan, long fileBytes) {
        BeginRestoreRequest request = request(point, plan);
        BeginRestoreResponse begun = calls.beginRestore(request);
        Namespace namespace = begun.getNamespace();
        NamespaceSpec spec = namespace.getSpec();
        RestoreLosses losses = new RestoreLosses(spec.getRetention().getAgeMs(), System.currentTimeMillis());
        long supersedeFromMillis = point.options().undoRemovals() ? plan.gapsCompleteMillis() : Long.MAX_VALUE;
        long messages = namespace.getRestoring()
                ? new NamespaceImport(plan, new TargetShards(calls, namespace, supersedeFromMillis), meter, fileBytes)
                        .run(
                                RestorePlan.untilMillis(point.options()),
                                point.erased().in(plan.name(), spec.getName()),
                                losses)
                : 0;
        notes.addAll(plan.notes());
        notes.addAll(losses.notes());
        noteChanges(request.getSpec(), spec);
        return new RestoreReport.Namespace(
                spec.getName(), plan.name(), namespace.getEpoch(), spec.getShards(), messages, begun.getResumed());
    }

    private void finish(RestorePoint point, RestorePlan plan, BeginRestoreRequest request, LateLetters letters) {
        String name = request.getSpec().getName();
        List<ShardRecord> shards =
                plan.shards().stream().map(shard -> shard.last().record()).toList();
        List<CreateGroupRequest> groups = plan.groups().stream()
                .map(group -> RestoredGroups.request(group, shards, name))
                .toList();
        BeginRestoreResponse created = groups.isEmpty()
                ? BeginRestoreResponse.getDefaultInstance()
                : calls.beginRestore(request.toBuilder().addAllGroups(groups).build());
        if (created.hasNamespace() && !created.getResumed()) {
            throw new SkeinException(
                    Reason.UNKNOWN_NAMESPACE, name + " was deleted during the restore", RetryAdvice.NEVER, Map.of());
        }
        List<RestoredGroups.Progress> progress = plan.groups().stream()
                .map(group -> importProgress(plan, group, created, letters))
                .toList();
        List<String> restored = point.plans().stream().map(RestorePlan::name).toList();
        FinishRestoreResponse response = calls.finishRestore(name, request.getRestoreId(), groups);
        for (int i = 0; i < groups.size(); i++) {
            notes.add(RestoredGroups.note(groups.get(i), response, progress.get(i)));
            notes.addAll(RestoredGroups.losses(plan.groups().get(i), shards, name, restored));
        }
    }

    private RestoredGroups.Progress importProgress(
            RestorePlan plan, ConsumerGroup group, BeginRestoreResponse created, LateLetters letters) {
        long generation = created.getGenerationsOrDefault(group.getSpec().getName(), 0);
        meter.add(0, 0, 0);
        Map<String, Long> failedLater = letters.firstSerials(group.getSpec());
        if (generation != 0 && RestoredGroups.isListed(group, plan.shards())) {
            return new ProgressImport(calls, created.getNamespace(), group, generation, failedLater).run(plan);
        }
        Shortfall failed = new Shortfall();
        failedLater.keySet().forEach(channel -> failed.add(channel, 1));
        failed.note("consumer group " + group.getSpec().getName() + " may skip messages whose dead letters are not"
                        + " restored; reset it to get them")
                .forEach(notes::add);
        return RestoredGroups.Progress.BY_TIME;
    }

    private void noteChanges(NamespaceSpec wanted, NamespaceSpec actual) {
        if (!wanted.getHomeRegion().equals(actual.getHomeRegion())) {
            notes.add(actual.getName() + " has the home region " + actual.getHomeRegion()
                    + ", because the cluster has no region " + wanted.getHomeRegion() + " that can store it");
        }
        if (wanted.getSurvivalGoal() != actual.getSurvivalGoal() || wanted.getVoters() > actual.getVoters()) {
            notes.add(actual.getName() + " has the survival goal " + goal(actual)
                    + ", because the cluster's nodes cannot meet " + goal(wanted));
        }
    }

    private static String goal(NamespaceSpec spec) {
        String goal = spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_REGION ? "REGION" : "ZONE";
        return spec.getVoters() == 0 ? goal : goal + " with " + spec.getVoters() + " voters";
    }
}
