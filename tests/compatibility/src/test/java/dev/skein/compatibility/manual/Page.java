package dev.skein.compatibility.manual;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** One Markdown file of the repository. */
record Page(Path file, String text, Node document) {

    /** Every Markdown file below a directory, except in hidden directories and build output. */
    static List<Page> below(Path root) throws IOException {
        List<Page> pages = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = root.relativize(directory).getFileName().toString();
                boolean skipped = name.startsWith(".") || name.equals("target") || name.equals("node_modules");
                return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (file.toString().endsWith(".md")) {
                    pages.add(read(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return pages;
    }

    static Page read(Path file) throws IOException {
        String text = Files.readString(file);
        return new Page(file, text, Parser.builder().build().parse(text));
    }

    /** Destinations of links and images, without those that have a URL scheme. */
    List<String> relativeLinks() {
        return Stream.concat(
                        nodes(Link.class).map(Link::getDestination),
                        nodes(Image.class).map(Image::getDestination))
                .filter(destination -> !destination.matches("[a-z]+:.*"))
                .toList();
    }

    /** The file or directory that a relative link names. */
    Path target(String link) {
        String path = link.replaceFirst("#.*", "");
        return path.isEmpty() ? file : file.resolveSibling(path).normalize();
    }

    /** The anchors that GitHub gives the headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        nodes(Heading.class).map(Page::slug).forEach(slug -> {
            String anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = slug + "-" + repeat;
            }
        });
        return anchors;
    }

    List<String> codeBlocks(String language) {
        return nodes(FencedCodeBlock.class)
                .filter(block -> language.equals(block.getInfo()))
                .map(FencedCodeBlock::getLiteral)
                .toList();
    }

    private <T extends Node> Stream<T> nodes(Class<T> type) {
        return subtree(document).filter(type::isInstance).map(type::cast);
    }

    private static String slug(Heading heading) {
        StringBuilder title = new StringBuilder();
        subtree(heading).forEach(node -> {
            if (node instanceof Text words) {
                title.append(words.getLiteral());
            } else if (node instanceof Code code) {
                title.append(code.getLiteral());
            }
        });
        return title.toString()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    private static Stream<Node> subtree(Node node) {
        Stream<Node> children = Stream.iterate(node.getFirstChild(), child -> child != null, Node::getNext);
        return Stream.concat(Stream.of(node), children.flatMap(Page::subtree));
    }
}
