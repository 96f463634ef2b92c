package dev.skein.systemtests.faults.soak;

import dev.skein.local.report.Lines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Draws a soak run's plots as SVG, two in a row. Shaded bands are faults. */
final class SoakPicture {
    private static final List<String> COLOURS =
            List.of("#1f6feb", "#d9730d", "#1a7f37", "#8250df", "#cf222e", "#57606a");
    private static final int WIDTH = 400;
    private static final int HEIGHT = 130;
    private static final int MARGIN = 56;

    private final Lines svg = new Lines();
    private final List<SoakReport.Event> events;
    private final double minutes;

    private SoakPicture(List<SoakReport.Event> events, double minutes) {
        this.events = events;
        this.minutes = minutes;
    }

    static void write(List<Plot> plots, List<SoakReport.Event> events, double minutes, Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        Files.writeString(file, new SoakPicture(events, minutes).draw(plots));
    }

    private String draw(List<Plot> plots) {
        svg.line(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='11'>",
                2 * WIDTH + 3 * MARGIN, (plots.size() + 1) / 2 * (HEIGHT + MARGIN) + MARGIN / 2);
        svg.line("<rect width='100%%' height='100%%' fill='white'/>");
        for (int i = 0; i < plots.size(); i++) {
            svg.line(
                    "<g transform='translate(%d %d)'>",
                    MARGIN + i % 2 * (WIDTH + MARGIN), 2 * MARGIN / 3 + i / 2 * (HEIGHT + MARGIN));
            draw(plots.get(i));
            svg.line("</g>");
        }
        svg.line("</svg>");
        return svg.toString();
    }

    private void draw(Plot plot) {
        double top = 4
                * Math.ceil(0.275
                        * plot.samples().stream()
                                .mapToDouble(Plot.Sample::value)
                                .reduce(1, Math::max));
        svg.line("<text y='-10' font-weight='bold' font-size='13'>%s</text>", plot.title());
        events.forEach(event -> svg.line(
                "<rect x='%.1f' width='%.1f' height='%d' fill='#eaeef2'><title>%s</title></rect>",
                x(event.fromMinute()), x(event.toMinute() - event.fromMinute()), HEIGHT, event.what()));
        for (int quarter = 0; quarter <= 4; quarter++) {
            int y = HEIGHT - quarter * HEIGHT / 4;
            svg.line(
                    "<path d='M0 %dh%d' stroke='#d0d7de'/><text x='-6' y='%d' text-anchor='end'>%.0f</text>",
                    y, WIDTH, y + 4, quarter * top / 4);
            svg.line(
                    "<text x='%d' y='%d' text-anchor='middle'>%.0f min</text>",
                    quarter * WIDTH / 4, HEIGHT + 16, quarter * minutes / 4);
        }
        List<String> names =
                plot.samples().stream().map(Plot.Sample::series).distinct().toList();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            String colour = COLOURS.get(i % COLOURS.size());
            svg.line(
                    "<text x='%d' y='-10' text-anchor='end' fill='%s'>%s</text>",
                    WIDTH - 32 * (names.size() - 1 - i), colour, name);
            svg.line(
                    "<polyline fill='none' stroke='%s' points='%s'/>",
                    colour,
                    plot.samples().stream()
                            .filter(sample -> sample.series().equals(name))
                            .map(sample -> String.format(
                                    Locale.ROOT, "%.1f,%.1f", x(sample.minute()), HEIGHT * (1 - sample.value() / top)))
                            .collect(Collectors.joining(" ")));
        }
    }

    private double x(double minute) {
        return WIDTH * minute / minutes;
    }
}
