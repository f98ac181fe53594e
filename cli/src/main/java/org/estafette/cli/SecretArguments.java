package org.estafette.cli;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.invitation.GivenInvitation;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Refuses a secret in the wrong place before a command runs. It could become the name of a folder
 * or a node there, be sent to a name server, or be learned as data.
 */
final class SecretArguments implements CommandLine.IExecutionStrategy {
  /** A prompt may be about anything. */
  private static final Set<String> OPTIONS_WITH_SECRETS =
      Set.of("--join", "--password-file", "--prompt");

  private static final Set<String> COMMANDS_WITH_SECRETS =
      Set.of("estafette invite revoke", "estafette machines remove");

  /** The arguments as they were typed, before the launcher moved an invitation out of sight. */
  static String[] restored(String[] arguments, Map<String, String> environment) {
    String[] typed = arguments.clone();
    int moved = List.of(typed).indexOf("$" + GivenInvitation.VARIABLE);
    if (moved >= 0) {
      typed[moved] = environment.getOrDefault(GivenInvitation.VARIABLE, typed[moved]);
    }
    return typed;
  }

  @Override
  public int execute(ParseResult parsed) {
    for (ParseResult command = parsed; command != null; command = command.subcommand()) {
      // The commands of other jars may well take a token.
      if (command.commandSpec().userObject().getClass().getName().startsWith("org.estafette.")) {
        command.matchedArgs().forEach(SecretArguments::check);
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static void check(ArgSpec argument) {
    String name =
        argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    if (OPTIONS_WITH_SECRETS.contains(name)
        || (argument.isPositional()
            && COMMANDS_WITH_SECRETS.contains(argument.command().qualifiedName()))) {
      return;
    }
    for (String value : argument.originalStringValues()) {
      // The option of a user's class may take a token. Settings refuse invitations themselves.
      boolean setting = name.equals("--set");
      if (!setting && Secrets.areIn(value)) {
        throw refusal(argument, name + " is an invitation, a token or a key");
      }
      String path = setting ? value.replaceFirst("^(estafette\\.)?data\\.[\\w-]+=", "") : value;
      if (!name.equals("--out") && Secrets.areIn(new File(path))) {
        throw refusal(argument, name + " " + value + " holds an invitation, a token or a key");
      }
    }
  }

  private static ParameterException refusal(ArgSpec argument, String seen) {
    return new ParameterException(
        argument.command().commandLine(),
        seen
            + " (expected no secret there); give an invitation to `estafette node --join`, a folder"
            + " of keys to --keys, and the Hub's token in HF_TOKEN");
  }
}
