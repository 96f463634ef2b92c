package dev.skein.cli.token;

import dev.skein.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** Groups the token commands. */
@Command(
        name = "token",
        description = "Creates signed tokens (JWT) and explains why one is refused. Needs no running cluster.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {CreateTokenCommand.class, InspectTokenCommand.class})
public final class TokenCommand extends CommandGroup {}
