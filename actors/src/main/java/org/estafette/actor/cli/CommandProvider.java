package org.estafette.actor.cli;

import org.apiguardian.api.API;

/**
 * A command of another module, found as a service. The implementing class is the command itself,
 * annotated with picocli's {@code @Command}.
 */
@API(status = API.Status.STABLE)
public interface CommandProvider {
  /**
   * The name of the built-in command that this one follows in {@code --help}, in its group. Two
   * words, such as "data show", make it a subcommand of the first.
   */
  String after();
}
