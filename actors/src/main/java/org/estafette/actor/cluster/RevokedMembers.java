package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes members whose invitation has been revoked or has expired. A member names its invitation
 * in an Akka role, which it could leave out, and in a certificate from the gateway, which it does
 * not have if it came with keys of its own.
 */
final class RevokedMembers {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedMembers.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String PREFIX = "invitation-";

  private RevokedMembers() {}

  static String clusterRole(String invitation) {
    return PREFIX + invitation;
  }

  /**
   * Checks until the actor system ends, and refuses the certificates of such invitations.
   *
   * @param valid whether the invitation with an id is valid
   */
  static void remove(ActorSystem<?> system, Predicate<String> valid) {
    InvitedPeers peers = InvitedPeers.of(system.classicSystem());
    peers.admitOnly(valid);
    Runnable check =
        () ->
            NodeActorSystem.members(system)
                .filter(m -> !m.status().equals(MemberStatus.down()))
                .filter(m -> invitations(m, peers).anyMatch(valid.negate()))
                .forEach(m -> down(system, m));
    NodeActorSystem.repeat(system, INTERVAL, check);
  }

  private static Stream<String> invitations(Member member, InvitedPeers peers) {
    Address at = member.address();
    return Stream.concat(
        peers.invitationAt(at.getHost().orElse(""), at.getPort().orElse(0)).stream(),
        member.getRoles().stream()
            .filter(role -> role.startsWith(PREFIX))
            .map(role -> role.substring(PREFIX.length())));
  }

  private static void down(ActorSystem<?> system, Member member) {
    LOG.warn("removing {}, whose invitation is revoked or expired", member.address());
    Cluster.get(system).manager().tell(new Down(member.address()));
  }
}
