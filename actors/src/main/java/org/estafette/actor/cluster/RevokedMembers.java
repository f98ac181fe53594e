package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes members whose invitation has been revoked or has expired. A member names its invitation
 * in an Akka role, which a standby that takes over sees too.
 */
final class RevokedMembers {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedMembers.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String PREFIX = "invitation-";

  private RevokedMembers() {}

  /** The Akka role of a member that came with this invitation. */
  static String clusterRole(String invitation) {
    return PREFIX + invitation;
  }

  /**
   * Checks until the actor system ends.
   *
   * @param valid whether the invitation with an id is valid
   */
  static void remove(ActorSystem<?> system, Predicate<String> valid) {
    Runnable check = () -> NodeActorSystem.members(system).forEach(m -> check(system, m, valid));
    system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, check, NodeActorSystem.io(system));
  }

  private static void check(ActorSystem<?> system, Member member, Predicate<String> valid) {
    for (String role : member.getRoles()) {
      if (role.startsWith(PREFIX)
          && !member.status().equals(MemberStatus.down())
          && !valid.test(role.substring(PREFIX.length()))) {
        LOG.warn("removing {}, whose invitation is revoked or expired", member.address());
        Cluster.get(system).manager().tell(new Down(member.address()));
      }
    }
  }
}
