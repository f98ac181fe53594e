package org.estafette.actor.session;

import java.nio.file.Path;
import java.util.List;

/**
 * The way back from a divergence.
 *
 * @param checkpoint the last healthy one
 * @param arguments of the command that continues a copy of the run from there
 * @param settings says in a sentence how that copy's settings differ from the run's
 */
public record Rollback(Path checkpoint, List<String> arguments, String settings) {
  public Rollback {
    arguments = List.copyOf(arguments);
  }
}
