package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.GatewayPool.Reading;
import dev.skein.benchmarks.workload.Workload.Exercise;
import dev.skein.core.Limits;
import java.io.IOException;
import java.util.List;

/** Gateways go from one to three and back to one while WebSockets receive messages through a load balancer. */
final class GatewayScaling implements OwnWorkload {

    private static final int GATEWAYS = 3;
    private static final double EVEN_PERCENT = 10;

    @Override
    public String name() {
        return "gateways";
    }

    @Override
    public String about() {
        return "gateway-only nodes go from 1 to 3 to 1: how soon WebSockets are spread, and that nothing is lost";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(new Shape(100, 12, 100, 10_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        GatewayTraffic traffic = new GatewayTraffic(target, shape, settings, Limits.SESSIONS_MAX);
        return new Exercise() {
            @Override
            public Figures measure() throws IOException {
                return traffic.checked(scale(traffic, shape.subscribers(), settings));
            }

            @Override
            public String note() {
                return traffic.note();
            }

            @Override
            public void close() {
                traffic.close();
            }
        };
    }

    private static Figures scale(GatewayTraffic traffic, int sockets, Settings settings) throws IOException {
        GatewayPool pool = traffic.pool();
        traffic.connect(sockets);
        Measuring.letPass(settings.warmup());

        long launched = System.nanoTime();
        pool.scaleTo(GATEWAYS);
        traffic.await("three ready gateways", readings -> readings.size() == GATEWAYS);
        double ready = secondsSince(launched);
        traffic.await("an even spread", readings -> unevenPercent(readings, sockets) <= EVEN_PERCENT);
        double even = secondsSince(launched);
        Measuring.letPass(settings.measure());
        double uneven = unevenPercent(pool.probe(), sockets);

        long terminated = System.nanoTime();
        pool.scaleTo(1);
        traffic.await(
                "all sockets at one gateway",
                readings -> !pool.isDraining() && GatewayTraffic.sockets(readings) >= sockets);
        return Figures.none()
                .with(Figure.READY_SECONDS, ready)
                .with(Figure.EVEN_SECONDS, even)
                .with(Figure.UNEVEN_PERCENT, uneven)
                .with(Figure.DRAIN_SECONDS, secondsSince(terminated));
    }

    /** The mean is that of all sockets, so those that are reconnecting count against the result. */
    private static double unevenPercent(List<Reading> readings, int sockets) {
        double mean = (double) sockets / GATEWAYS;
        return readings.size() < GATEWAYS
                ? 100
                : readings.stream()
                        .mapToDouble(each -> 100 * Math.abs(each.sockets() - mean) / mean)
                        .max()
                        .orElseThrow();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
