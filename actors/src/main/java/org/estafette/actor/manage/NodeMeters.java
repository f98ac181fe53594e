package org.estafette.actor.manage;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.DropReason;
import org.estafette.channel.SendOutcome;
import org.estafette.training.monitor.NodeHealth;

/** Registers a node's own metrics: readiness, vectors in use, the tensor channel. */
final class NodeMeters {
  private static final ChannelStats NOTHING =
      new ChannelStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, Map.of(), Map.of());

  private final ManagedNode managed;

  /** Read once per scrape, so that its values are consistent. */
  private volatile ChannelStats channel = NOTHING;

  private volatile Map<String, Boolean> checks = Map.of();

  NodeMeters(ManagedNode managed, MeterRegistry registry) {
    this.managed = managed;
    var node = new Meters<>(registry, "estafette.", Tags.empty(), managed::gauges);
    node.gauge(
        "vectors.on.loan",
        "Off-heap vectors held by updates in flight",
        g -> orNaN(g.leasedVectors()));
    node.gauge("mailbox.depth", "Updates waiting to be processed", g -> orNaN(g.mailboxDepth()));
    for (String check : List.of("joined", "device", "channel", "model")) {
      node.tagged("check", check).gauge("node.ready", "1 if the check passes", _ -> passes(check));
    }
    counters(new Meters<>(registry, "estafette.channel.", Tags.empty(), () -> channel));
  }

  private int passes(String check) {
    return checks.getOrDefault(check, false) ? 1 : 0;
  }

  private static void counters(Meters<ChannelStats> meters) {
    String frames = "Tensor frames";
    meters.tagged("direction", "sent").counter("frames", frames, ChannelStats::framesSent);
    meters.tagged("direction", "received").counter("frames", frames, ChannelStats::framesReceived);
    String bytes = "Bytes of tensor frames";
    meters.tagged("direction", "sent").counter("bytes", bytes, ChannelStats::bytesSent);
    meters.tagged("direction", "received").counter("bytes", bytes, ChannelStats::bytesReceived);
    String links = "Streams to peers";
    meters.tagged("event", "opened").counter("links", links, ChannelStats::linksOpened);
    meters.tagged("event", "lost").counter("links", links, ChannelStats::linksLost);
    for (SendOutcome outcome : SendOutcome.values()) {
      if (outcome != SendOutcome.SENT) {
        meters
            .tagged("outcome", word(outcome))
            .counter("unsent", "Frames that were not sent", c -> c.unsent(outcome));
      }
    }
    for (DropReason reason : DropReason.values()) {
      meters
          .tagged("reason", word(reason))
          .counter("refused", "Frames that were not delivered", c -> c.refused(reason));
    }
    meters.counter(
        "back.pressured", "Times that a peer's stream was full", ChannelStats::backPressured);
    meters.counter(
        "lease.waits",
        "Frames held back because there was no memory to receive them",
        ChannelStats::leaseWaits);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static double orNaN(OptionalInt value) {
    return value.isPresent() ? value.getAsInt() : Double.NaN;
  }

  void refresh() {
    ChannelStats now = managed.gauges().channel();
    channel = now == null ? NOTHING : now;
    checks =
        managed.health().checks().stream()
            .collect(Collectors.toMap(NodeHealth.Check::name, NodeHealth.Check::ok, (a, b) -> b));
  }
}
