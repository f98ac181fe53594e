package org.estafette.actor.cli;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints a usage error and a pointer to {@code --help}, instead of the full help. */
final class UsageErrorHandler implements CommandLine.IParameterExceptionHandler {
  @Override
  public int handleParseException(CommandLine.ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    PrintWriter err = command.getErr();
    boolean commandMissing =
        !command.getSubcommands().isEmpty()
            && !(e instanceof UnmatchedArgumentException)
            && !(e instanceof MissingParameterException);
    err.println("estafette: " + e.getMessage());
    if (commandMissing) {
      command.usage(err);
    } else if (!UnmatchedArgumentException.printSuggestions(e, err)) {
      err.println("  " + command.getCommandSpec().qualifiedName() + " --help lists the options");
    }
    err.flush();
    return ExitStatus.USAGE.code();
  }
}
