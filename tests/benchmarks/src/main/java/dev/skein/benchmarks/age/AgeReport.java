package dev.skein.benchmarks.age;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The findings of a run, as text and as JSON. Used by one thread. */
public final class AgeReport {

    private final double scale;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    AgeReport(double scale) {
        this.scale = scale;
    }

    void add(Finding finding) {
        findings.add(finding);
        findings.sort(Comparator.comparing(Finding::part));
    }

    /** A fact about the conditions of the run. */
    void note(String note) {
        notes.add(note);
    }

    boolean has(Part part) {
        return findings.stream().anyMatch(finding -> finding.part() == part);
    }

    /** Whether a part could not be measured. A missed requirement is a measurement. */
    public boolean anyFailed() {
        return findings.stream().anyMatch(finding -> finding.verdict() == Finding.Verdict.FAILED);
    }

    /** For people. */
    public String text() {
        StringBuilder text = new StringBuilder("\nage, at scale " + scale + "\n\n");
        for (Finding finding : findings) {
            text.append(Finding.text(
                    "%-6s  %-9s  %s%n%19smeasured: %s%n%19srequired: %s%n",
                    finding.verdict().word(),
                    finding.part().word(),
                    finding.measure(),
                    "",
                    finding.measured(),
                    "",
                    finding.required()));
        }
        notes.forEach(note -> text.append('\n').append(note));
        return text.append('\n').toString();
    }

    /** For programs. */
    public void writeJson(Path file, String machine, String command) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("machine", machine);
        json.put("command", command);
        json.put("scale", scale);
        json.put("rows", findings.stream().map(AgeReport::row).toList());
        json.put("notes", notes);
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        JsonMapper.builderWithJackson2Defaults()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .build()
                .writeValue(file.toFile(), json);
    }

    private static Map<String, Object> row(Finding finding) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("workload", AgeBench.NAME);
        row.put("part", finding.part().word());
        row.put("measure", finding.measure());
        row.put("measured", finding.measured());
        row.put("required", finding.required());
        row.put("verdict", finding.verdict().word());
        row.put("values", new TreeMap<>(finding.values()));
        return row;
    }
}
