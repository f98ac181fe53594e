package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.io.IOException;
import java.util.Objects;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.Endpoint;
import org.estafette.channel.PacketProbe;
import org.estafette.channel.ProbeResponder;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ChannelSection;

/**
 * The largest packet that travels in both directions between a member and the server.
 *
 * @param bytes 0 if there is none that both can use
 * @param note why there is none, or why it is not the size that was asked for; otherwise empty
 */
record PacketSize(int bytes, String note) {

  /** Whether the user has chosen {@code channel.mtu}. A run's folder lists the default too. */
  static boolean isGiven(RunConfig config) {
    return config.network().channel().mtu() != ChannelConfig.LOOPBACK_MTU
        || config.isSet("channel.mtu");
  }

  /**
   * Searches before this node's channel is open, at the port that it will use. Blocks.
   *
   * @param own this node's local configuration
   * @throws IOException if the coordinator does not answer over the cluster's connection
   */
  static PacketSize find(ActorSystem<?> system, RunDescription run, RunConfig own)
      throws IOException {
    ChannelSection channel = own.network().channel();
    try (ProbeResponder here = ProbeResponder.open(channel.host(), channel.port(), run.run())) {
      String udp =
          channel.advertise().isEmpty()
              ? Endpoint.at(channel.host(), here.port())
              : channel.advertise();
      PacketSize first = measure(system, run, udp, channel.mtu(), isGiven(own), 1);
      // Silence would make the node a guest for as long as it stays.
      return first.bytes() > 0 ? first : measure(system, run, udp, channel.mtu(), isGiven(own), 2);
    }
  }

  /**
   * Tries the size that an open channel uses, and smaller ones if that fails. Blocks.
   *
   * @param attempt see {@link RouteService#patience}
   */
  static PacketSize check(ActorSystem<?> system, RunDescription run, Endpoint own, int attempt)
      throws IOException {
    return measure(system, run, Objects.requireNonNull(own.udp()), own.mtu(), true, attempt);
  }

  private static PacketSize measure(
      ActorSystem<?> system, RunDescription run, String here, int size, boolean given, int attempt)
      throws IOException {
    String there = run.server().udp();
    if (there == null) {
      return new PacketSize(0, "the coordinator has no UDP port");
    }
    RouteService.Probed in =
        RouteService.ask(
            system,
            run.address(),
            replyTo -> new RouteService.Probe(here, size, given, attempt, replyTo));
    if (in.size() < PacketProbe.SMALLEST || in.size() > size) {
      return new PacketSize(0, "UDP packets from the coordinator to " + here + " get no answer");
    }
    PacketProbe probe =
        PacketProbe.of(Endpoint.resolve(there), run.run(), RouteService.patience(attempt));
    int out = in.size() == in.wanted() ? probe.preferring(in.size()) : probe.largest(in.size());
    if (out == 0) {
      return unanswered(there);
    }
    return new PacketSize(
        out, out < in.wanted() ? "packets of " + in.wanted() + " bytes do not arrive" : "");
  }

  static PacketSize unanswered(String there) {
    return new PacketSize(0, "UDP packets to the coordinator at " + there + " get no answer");
  }

  String describe(RunDescription run) {
    return Texts.format(
        "UDP to %s, packets of %s bytes%s",
        run.server().udp(), bytes, note.isEmpty() ? "" : ", because " + note);
  }
}
