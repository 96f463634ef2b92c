package dev.skein.systemtests.faults.inject;

import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.plan.PlannedFault;
import dev.skein.systemtests.faults.storage.BitRot;
import dev.skein.systemtests.faults.storage.Blackout;
import dev.skein.systemtests.faults.storage.DiskFault;
import dev.skein.systemtests.faults.storage.IndexFault;
import dev.skein.systemtests.faults.storage.PowerCut;
import dev.skein.systemtests.faults.storage.PowerCutAmnesia;
import dev.skein.systemtests.faults.storage.SickDisk;
import dev.skein.systemtests.faults.storage.StorageFault;
import java.io.IOException;
import java.util.Random;

/** From the schedule's words to what does them. */
public final class Faults {

    private Faults() {}

    public static Fault of(PlannedFault planned, Ground ground) throws IOException {
        Random random = new Random(planned.dice());
        FaultKind kind = planned.kind();
        return switch (kind.family()) {
            case PROCESS -> processFault(kind, ground, random);
            case NETWORK -> new NetworkFault(kind, ground, random);
            case CONTROL -> new ControlFault(kind, ground, random);
            case STORAGE -> storageFault(kind, ground, random);
            case LONG -> longFault(kind, ground, random);
            case UPGRADE -> new UpgradeStep(kind, ground, random);
            case CHANGE -> throw new IllegalArgumentException("kind: " + kind + " (expected: a fault, not a change)");
            case MACHINE -> machineFault(kind, ground, random);
            case CLIENT -> clientFault(kind, ground, random);
        };
    }

    private static Fault processFault(FaultKind kind, Ground ground, Random random) {
        return switch (kind) {
            case ROLLING_RESTART -> new ProcessFault.Rolling(ground, random);
            case STUTTERING_LEADER -> new Stutter(ground, random);
            default -> new ProcessFault(kind, ground, random);
        };
    }

    private static Fault storageFault(FaultKind kind, Ground ground, Random random) throws IOException {
        return switch (kind) {
            case AMNESIA -> new Amnesia(ground, random);
            case BIT_ROT, ROT_EVERYWHERE -> new BitRot(kind, ground, random);
            case FLIP_LOG_INDEX,
                    CUT_LOG_INDEX,
                    MISSING_LOG_INDEX,
                    FLIP_MESSAGE_INDEX,
                    CUT_MESSAGE_INDEX,
                    MISSING_MESSAGE_INDEX -> new IndexFault(kind, ground, random);
            case DISK_STALL, DISK_FULL, NO_SPACE, IO_ERROR -> new SickDisk(kind, ground, random);
            default -> new StorageFault(kind, ground, random);
        };
    }

    private static Fault longFault(FaultKind kind, Ground ground, Random random) {
        return switch (kind) {
            case LONG_KILL -> new ProcessFault(FaultKind.KILL_REGION, ground, random);
            case LONG_CUT -> new NetworkFault(FaultKind.CUT_REGION, ground, random);
            case QUIET_SPELL -> new QuietSpell(ground, random);
            default -> new BulkTraffic(degradation(kind, ground, random), ground, random);
        };
    }

    private static Fault degradation(FaultKind kind, Ground ground, Random random) {
        return switch (kind) {
            case LONG_SLOW_LINK -> new NetworkFault(FaultKind.SLOW_LINK, ground, random);
            case LONG_LOSSY_LINK -> new NetworkFault(FaultKind.LOSSY_LINK, ground, random);
            case LONG_NARROW_LINK -> new NetworkFault(FaultKind.NARROW_LINK, ground, random);
            case LONG_FLAPPING_LINK -> new NetworkFault(FaultKind.FLAPPING_LINK, ground, random);
            case LONG_SLOW_CLIENTS -> new NetworkFault(FaultKind.SLOW_LINK, ground, random, true);
            case LONG_LOSSY_CLIENTS -> new NetworkFault(FaultKind.LOSSY_LINK, ground, random, true);
            case LONG_NARROW_CLIENTS -> new NetworkFault(FaultKind.NARROW_LINK, ground, random, true);
            case LONG_FLAPPING_CLIENTS -> new NetworkFault(FaultKind.FLAPPING_LINK, ground, random, true);
            default -> new SickDisk(kind, ground, random);
        };
    }

    private static Fault machineFault(FaultKind kind, Ground ground, Random random) throws IOException {
        return switch (kind) {
            case POWER_CUT_NODE, POWER_CUT_REGION, POWER_CUT_ALL -> new PowerCut(kind, ground, random);
            case POWER_CUT_AMNESIA -> new PowerCutAmnesia(ground, random);
            case BLACKOUT -> new Blackout(ground);
            case CLOCK_JUMP, CLOCK_DRIFT -> new ClockFault(kind, ground, random);
            case UNPLUGGED_NODE, UNPLUGGED_REGION -> new CableFault(kind, ground, random);
            default -> new DiskFault(kind, ground, random);
        };
    }

    private static Fault clientFault(FaultKind kind, Ground ground, Random random) {
        return switch (kind) {
            case ACK_LOSS -> new AckLoss(ground, random);
            case ZOMBIE_PRODUCERS -> new ZombieProducers(ground, random);
            case SLOW_CONSUMERS -> new SlowConsumers(ground, random);
            default -> new ReconnectStorm(ground, random);
        };
    }
}
