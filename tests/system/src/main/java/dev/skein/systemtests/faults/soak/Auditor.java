package dev.skein.systemtests.faults.soak;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.BackupVerifier;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads whole histories as a visitor would, and keeps a backup. Its calls block. */
record Auditor(SoakCluster cluster, Ledger ledger, Path backup) {
    private static final Duration BACKUP_KEPT = Duration.ofMinutes(5);
    private static final String RESTORED = "restored";

    /** A new client enters a room, reads it and disconnects, so that sessions and members come and go. */
    void visit(String region, String channel) throws IOException {
        try (SkeinClient visitor = cluster.connect(region)) {
            visitor.presence(channel).enter().join();
            long start = System.currentTimeMillis();
            Map<Long, String> payloads = read(visitor, channel);
            ledger.audit(Rule.KEPT, channel, payloads, start, System.currentTimeMillis());
        }
    }

    void backUp() {
        Backups.of(cluster.operator).create(backup, BackupOptions.defaults().withKeys(true));
        BackupPruner.prune(backup, Instant.now().minus(BACKUP_KEPT), progress -> {});
        BackupVerifier.verify(backup);
    }

    /** Takes a last increment, restores it, and checks every channel. */
    void restore(List<String> channels) {
        long start = System.currentTimeMillis();
        backUp();
        long end = System.currentTimeMillis();
        Backups.of(cluster.operator)
                .restore(
                        backup,
                        RestoreOptions.defaults()
                                .withNamespace(SoakCluster.NAMESPACE)
                                .withNewName(RESTORED)
                                .withShards(2)
                                .withRetentionAge(Duration.ZERO));
        for (String channel : channels) {
            ledger.audit(
                    Rule.RESTORED,
                    channel,
                    read(cluster.operator, RESTORED + channel.substring(SoakCluster.NAMESPACE.length())),
                    start,
                    end);
        }
    }

    private static Map<Long, String> read(SkeinClient client, String channel) {
        Map<Long, String> payloads = new HashMap<>();
        for (var query = Optional.of(HistoryQuery.oldestFirst(channel).withLimit(1_000)); query.isPresent(); ) {
            HistoryPage page = client.blocking().history(query.get());
            page.messages().forEach(message -> payloads.put(message.serial(), message.text()));
            query = page.next();
        }
        return payloads;
    }
}
