package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.manage.NodeGauges;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.Endpoint;
import org.estafette.training.monitor.NodeHealth;
import org.jspecify.annotations.Nullable;

/** Checks and measures a node, whose {@code parts} are null until they are open. */
record NodeHealthChecks(ActorSystem<?> system, Supplier<@Nullable NodeResources> parts)
    implements NodeHealth, NodeGauges {
  @Override
  public List<Check> checks() {
    NodeResources open = parts.get();
    if (open == null) {
      String waits = "not open yet: waiting for the run's description";
      return List.of(
          joined(),
          new Check("device", false, waits),
          new Check("channel", false, waits),
          new Check("model", false, waits));
    }
    return List.of(
        joined(),
        new Check("device", true, open.work().device()),
        channel(open),
        open.work().model());
  }

  private Check joined() {
    Member self = Cluster.get(system).selfMember();
    boolean up = self.status() == MemberStatus.up();
    String detail = self.status() + " as " + self.address().hostPort();
    return new Check(
        "joined",
        up,
        up ? detail : detail + " (expected Up); see the log for what it is waiting for");
  }

  private static String describe(Endpoint own) {
    return own.udp() == null
        ? "open, for this machine only (shared memory in " + own.directory() + ")"
        : "open at " + own.udp() + " (UDP), shared memory in " + own.directory();
  }

  private static Check channel(NodeResources open) {
    String lost = open.port().lost();
    return lost == null
        ? new Check("channel", true, describe(open.port().endpoint()))
        : new Check("channel", false, "ended: " + lost + "; restart this node");
  }

  @Override
  public OptionalInt leasedVectors() {
    NodeResources open = parts.get();
    return open == null ? OptionalInt.empty() : OptionalInt.of(open.port().leased());
  }

  @Override
  public OptionalInt mailboxDepth() {
    return OptionalInt.of(MailboxRegistry.get(system.classicSystem()).waiting());
  }

  @Override
  public @Nullable ChannelStats channel() {
    NodeResources open = parts.get();
    return open == null ? null : open.port().stats();
  }
}
