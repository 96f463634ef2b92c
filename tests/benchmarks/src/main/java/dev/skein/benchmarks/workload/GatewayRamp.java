package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.GatewayPool;
import dev.skein.benchmarks.system.GatewayPool.Reading;
import dev.skein.benchmarks.workload.Workload.Exercise;
import java.io.IOException;
import java.util.List;

/**
 * WebSockets rise from a tenth to all and fall again, while an autoscaler sees only {@code skein_node_utilization}. A
 * gateway holds half of the peak, so that the peak needs four at the target of 0.6.
 */
final class GatewayRamp implements OwnWorkload {

    private static final int GATEWAYS_MAX = 6;
    private static final int STABILIZATION_TURNS = 10;
    /** A ramp lasts this many times {@link Settings#measure}, and the plateau once. */
    private static final int RAMP_LENGTHS = 5;

    private static final int SETTLING_SECONDS_MAX = 120;

    @Override
    public String name() {
        return "gateway-ramp";
    }

    @Override
    public String about() {
        return "WebSockets ramp up and down while an autoscaler adds and removes gateways by their utilization";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(new Shape(100, 12, 100, 10_000));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        GatewayTraffic traffic = new GatewayTraffic(target, shape, settings, Math.max(100, shape.subscribers() / 2));
        return new Exercise() {
            @Override
            public Figures measure() throws IOException {
                return traffic.checked(ramp(traffic, shape.subscribers(), settings));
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

    private static Figures ramp(GatewayTraffic traffic, int peak, Settings settings) throws IOException {
        GatewayPool pool = traffic.pool();
        Autoscaler autoscaler = new Autoscaler(GATEWAYS_MAX, STABILIZATION_TURNS);
        int base = Math.max(1, peak / 10);
        double ramp = RAMP_LENGTHS * settings.measure().toSeconds();
        double end = 2 * ramp + settings.measure().toSeconds();
        traffic.connect(base);
        Measuring.letPass(settings.warmup());

        int gatewaysPeak = 0;
        double utilizationPeak = 0;
        long start = System.nanoTime();
        double seconds = 0;
        while (seconds < end || (seconds < end + SETTLING_SECONDS_MAX && (pool.size() > 1 || pool.isDraining()))) {
            Measuring.letPass(GatewayTraffic.TURN);
            seconds = (System.nanoTime() - start) / 1e9;
            double height = Math.max(0, Math.min(1, Math.min(seconds, end - seconds) / ramp));
            traffic.resize(base + (int) (height * (peak - base)));
            List<Double> utilizations =
                    pool.probe().stream().map(Reading::utilization).toList();
            pool.scaleTo(autoscaler.turn(pool.size(), utilizations));
            gatewaysPeak = Math.max(gatewaysPeak, pool.size());
            utilizationPeak = utilizations.stream().reduce(utilizationPeak, Math::max);
        }
        return Figures.none()
                .with(Figure.GATEWAYS_PEAK, gatewaysPeak)
                .with(Figure.GATEWAYS_END, pool.size())
                .with(Figure.UTILIZATION_PEAK, utilizationPeak);
    }
}
