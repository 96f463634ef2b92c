package dev.skein.systemtests.edge;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A browser's only way to the gateways. Its URL is known before they start, so that they can advertise it. */
interface Proxy {
    String url();

    void start(Path directory, List<String> gateways) throws IOException;
}
