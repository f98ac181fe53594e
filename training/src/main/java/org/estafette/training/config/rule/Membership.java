package org.estafette.training.config.rule;

import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.training.config.section.GatewaySection;

/**
 * Who may train in a run, both while its settings are chosen and afterwards.
 *
 * @param isSet whether the user has set a key, or it differs from its default
 */
public record Membership(int workers, boolean invites, Predicate<String> isSet) {
  static Membership of(Draft run) {
    return new Membership(
        run.workers(),
        GatewaySection.read(run.values()).open(),
        key -> run.isSet(key) || !run.hasDefault(key));
  }

  public boolean listensForNodes() {
    return Stream.of("cluster.host", "cluster.join").anyMatch(isSet);
  }

  boolean takesOtherMachines() {
    return invites || listensForNodes();
  }

  public boolean isLoneWorker() {
    return workers == 1 && !takesOtherMachines();
  }
}
