package org.estafette.actor.control;

import akka.cluster.Member;
import java.util.Optional;
import java.util.stream.Stream;

/** The names of members, which their Akka roles hold. */
public final class NodeNames {
  /** How the role begins that holds the key of a node with workers. */
  public static final String KEY_ROLE = "key-";

  /** How the role begins that holds the name of a standby. */
  public static final String STANDBY_ROLE = "standby-";

  private NodeNames() {}

  /** The member's name; empty for the node that has started the run. */
  public static Optional<String> of(Member member) {
    return member.getRoles().stream()
        .flatMap(role ->
            Stream.of(KEY_ROLE, STANDBY_ROLE)
                .filter(role::startsWith)
                .map(start -> role.substring(start.length())))
        .findFirst();
  }
}
