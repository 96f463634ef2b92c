package dev.skein.benchmarks.report;

/**
 * The settings that hold for every row of a report.
 *
 * @param skeinJvm the JVM settings of Skein's servers, in words
 * @param tls whether every system used TLS
 * @param publishToLeaders whether Skein's client had that option, in the workloads with one region
 */
public record Conditions(String skeinJvm, boolean tls, boolean publishToLeaders) {

    /** A line for each. */
    String describe() {
        return "TLS: " + (tls ? "on" : "off") + "\nSkein's JVM: " + skeinJvm + "\nSkein's client: "
                + (publishToLeaders ? "publishToLeaders(true) in one-region workloads" : "default settings") + "\n";
    }

    /** Without the JVM flags that a word stands for. */
    String describeBriefly() {
        return "JVM settings: " + skeinJvm.replaceFirst(" \\(.*?\\)", "") + (tls ? ", TLS" : "");
    }
}
