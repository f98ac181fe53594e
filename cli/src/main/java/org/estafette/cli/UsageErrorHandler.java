package org.estafette.cli;

import java.io.PrintWriter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.invitation.Invitation;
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
    err.println("estafette: " + message(e, args));
    if (commandMissing) {
      command.usage(err);
    } else if (!UnmatchedArgumentException.printSuggestions(e, err)) {
      err.println("  " + command.getCommandSpec().qualifiedName() + " --help lists the options");
    }
    err.flush();
    return ExitStatus.USAGE.code();
  }

  /** Never quotes an invitation, or the rest of one that a space has cut in two. */
  private static String message(CommandLine.ParameterException e, String[] args) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      for (int i = 0; i < args.length; i++) {
        String option = args[i].replaceFirst("=.*", "");
        if (option.matches("--([a-z_-]*[_-])?(password|token|secret|key)")
            && unmatched.getUnmatched().contains(args[i])) {
          return "Unknown option: '" + option + "'"; // Its value can have any form.
        }
        String word = args[i].replaceFirst("^--join=", "");
        if (Invitation.looksLike(word) && unmatched.getUnmatched().contains(word)) {
          return "an invitation without its option (expected `estafette node --join est1…`)";
        }
        if (Invitation.looksLike(word)
            && i + 1 < args.length
            && !args[i + 1].startsWith("-")
            && unmatched.getUnmatched().contains(args[i + 1])) {
          return "the invitation is followed by a space and more text (expected one word); if it"
              + " was wrapped, remove the space";
        }
      }
    }
    return Secrets.hidden(String.valueOf(e.getMessage()));
  }
}
