package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.measure.ProcessGauge;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.RunningWan;
import java.io.IOException;
import java.util.List;

/** What a cluster over three regions costs while it has no client. */
final class WanIdle implements OwnWorkload {

    @Override
    public String name() {
        return "wan-idle";
    }

    @Override
    public String about() {
        return "nine nodes in three regions, five voters, no client: bytes between regions, and CPU time";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(0, 24, 0).withNodes(9));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        if (!(target instanceof RunningWan wan)) {
            throw new IOException("the system has no WAN emulator");
        }
        Measuring.letPass(settings.warmup());
        return new Rest(wan, settings);
    }

    private record Rest(RunningWan target, Settings settings) implements Exercise {

        @Override
        public Figures measure() throws IOException {
            ProcessGauge emulator = new ProcessGauge(target.emulatorPid());
            UsageMeter meter = Measuring.meter(target);
            RunningWan.Traffic before = target.traffic();
            long startNanos = System.nanoTime();
            double emulatorBefore = emulator.cpuSeconds();
            Measuring.letPass(settings.measure());
            double emulatorCpu = emulator.cpuSeconds() - emulatorBefore;
            RunningWan.Traffic traffic = target.traffic().since(before);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            Usage usage = meter.read();
            return Measuring.idleCost(usage)
                    .with(Figure.EMULATOR_CPU, emulatorCpu / seconds * 100)
                    .with(Figure.WAN_BYTES_PER_SEC, traffic.bytes() / seconds)
                    .with(Figure.WAN_PACKETS_PER_SEC, traffic.packets() / seconds);
        }

        @Override
        public void close() {}
    }
}
