package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.sockets.EdgeDialer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.ObjectMapper;

/**
 * A {@link Fleet} as a process. It reads an {@link AudiencePlan} and then commands, a line each, and answers each
 * command with an {@link AudienceReport}. It ends with its input.
 */
public final class AudienceMain {
    private AudienceMain() {}

    public static void main(String[] args) throws IOException {
        ObjectMapper json = new ObjectMapper();
        PrintStream reports = System.out;
        System.setOut(System.err);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (EdgeDialer dialer = new EdgeDialer(System.getProperty("os.name").equals("Linux"))) {
            Fleet fleet = new Fleet(dialer, json.readValue(lines.readLine(), AudiencePlan.class));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] command = line.split(" ", -1);
                AudienceReport report = CompletableFuture.supplyAsync(
                                () -> run(fleet, command), task -> dialer.later(task, 0))
                        .join();
                reports.println(json.writeValueAsString(report));
            }
        }
    }

    private static AudienceReport run(Fleet fleet, String[] command) {
        switch (command[0]) {
            case "arrive" -> fleet.arrive(Integer.parseInt(command[1]), Integer.parseInt(command[2]));
            case "watch" -> fleet.watch(Integer.parseInt(command[1]));
            case "act" -> fleet.act(Integer.parseInt(command[1]), Double.parseDouble(command[2]));
            case "forget" -> fleet.forgetGateway(command[1]);
            case "stop" -> fleet.stopTiming();
            default -> {}
        }
        return fleet.report(command[0].equals("compare"));
    }
}
