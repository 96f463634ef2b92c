package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.NodeLog;

class InMemoryNodeLogTest extends NodeLogContract {

    @Override
    NodeLog open() {
        return new InMemoryNodeLog();
    }
}
