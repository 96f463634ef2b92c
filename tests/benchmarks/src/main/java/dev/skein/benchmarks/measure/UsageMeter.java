package dev.skein.benchmarks.measure;

import java.util.List;
import java.util.Optional;

/**
 * Measures what servers and this process use from its making on. Used by one thread.
 *
 * <p>Listing threads and sockets takes milliseconds. It happens before the clock starts and after it stops, so that it
 * adds to neither the time nor the CPU time.
 */
public final class UsageMeter {

    private final List<ProcessGauge> servers;
    private final List<ProcessGauge> client =
            List.of(new ProcessGauge(ProcessHandle.current().pid()));
    private final Optional<SocketCounters> sockets = SocketCounters.read();
    private final ThreadCounters clientThreads = new ThreadCounters(client);
    private final ThreadCounters serverThreads;
    private final Totals serverTotals;
    private final Totals clientTotals;
    private final long startNanos;

    private record Totals(double cpuSeconds, long writtenBytes, long ioCalls) {

        static Totals of(List<ProcessGauge> processes) {
            return new Totals(
                    processes.stream().mapToDouble(ProcessGauge::cpuSeconds).sum(),
                    processes.stream().mapToLong(ProcessGauge::writtenBytes).sum(),
                    processes.stream().mapToLong(ProcessGauge::ioCalls).sum());
        }

        Totals since(Totals earlier) {
            return new Totals(
                    cpuSeconds - earlier.cpuSeconds, writtenBytes - earlier.writtenBytes, ioCalls - earlier.ioCalls);
        }
    }

    private UsageMeter(List<ProcessGauge> servers) {
        this.servers = servers;
        this.serverThreads = new ThreadCounters(servers);
        this.serverTotals = Totals.of(servers);
        this.clientTotals = Totals.of(client);
        this.startNanos = System.nanoTime();
    }

    /** Starts measuring. */
    public static UsageMeter start(List<Long> serverPids) {
        return new UsageMeter(serverPids.stream().map(ProcessGauge::new).toList());
    }

    /** What was used until now. */
    public Usage read() {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Totals byClient = Totals.of(client).since(clientTotals);
        Totals byServers = Totals.of(servers).since(serverTotals);
        ThreadCounters serverThreadsNow = new ThreadCounters(servers);
        ThreadCounters clientThreadsNow = new ThreadCounters(client);
        Optional<SocketCounters> socketsNow = SocketCounters.read();
        return new Usage(
                seconds,
                byServers.cpuSeconds,
                byClient.cpuSeconds,
                byServers.writtenBytes,
                servers.stream().mapToLong(ProcessGauge::residentBytes).max().orElse(0),
                servers.size(),
                new Counts(serverThreadsNow.since(serverThreads), byServers.ioCalls, sent(socketsNow, servers)),
                new Counts(clientThreadsNow.since(clientThreads), byClient.ioCalls, sent(socketsNow, client)));
    }

    private Optional<Sent> sent(Optional<SocketCounters> socketsNow, List<ProcessGauge> processes) {
        return sockets.flatMap(before -> socketsNow.map(now -> now.since(before, processes)));
    }
}
