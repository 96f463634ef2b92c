package dev.skein.replication.nodelog.segmented;

import dev.skein.jraft.threads.RaftThreads;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogActivity;
import dev.skein.replication.nodelog.NodeLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/** The log without a disk, for tests of what is built on it. It keeps the same contract, except that nothing outlives it. */
public final class InMemoryNodeLog implements NodeLog {

    private final Map<String, InMemoryGroupLog> groups = new ConcurrentSkipListMap<>();

    @Override
    public GroupLog group(String name) {
        return groups.computeIfAbsent(name, made -> new InMemoryGroupLog(made, () -> groups.remove(made)));
    }

    @Override
    public Optional<GroupLog> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    @Override
    public List<String> groups() {
        return List.copyOf(groups.keySet());
    }

    @Override
    public Executor writer() {
        return RaftThreads.shared();
    }

    @Override
    public LogActivity activity() {
        return LogActivity.NONE;
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
