package dev.skein.cli.token;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Groups the token commands. */
@Command(
        name = "token",
        description = "Creates signed tokens (JWT) and explains why one is refused. Needs no running cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {CreateTokenCommand.class, InspectTokenCommand.class})
public final class TokenCommand {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;
}
