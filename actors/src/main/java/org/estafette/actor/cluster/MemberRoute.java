package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.ChannelConfig;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.record.PlainText;
import org.estafette.training.transport.ChannelSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides how the tensors of a node travel once it can talk to the coordinator as a member. */
record MemberRoute(ActorSystem<?> system, RunDescription run, RouteRequest request) {
  static final String FORCED = "of --route tls";

  private static final Logger LOG = LoggerFactory.getLogger(MemberRoute.class);
  private static final String OPEN_UDP =
      "allow UDP between both machines (channel.port pins the port of each, and channel.advertise"
          + " gives its address behind NAT)";

  /** A node that has not taken part yet ends if its busy coordinator misses all of them. */
  private static final int ATTEMPTS = 3;

  /**
   * A route that works.
   *
   * @param packet the size of its packets; 0 in shared memory
   * @param term the longest for which the coordinator has room
   * @param text for the user
   */
  record Found(int packet, int term, String text) {
    /**
     * The channel for it. The configuration is read anew, since parts that were kept from an
     * earlier attempt have that attempt's address and keys.
     */
    ChannelConfig channel(RunDescription run, Settings overrides, String name) {
      RunConfig config = ConfigReader.joined(run.config(), overrides);
      return packet == 0
          ? ChannelSettings.sharing(config, run.run(), name, Path.of(run.server().directory()))
          : ChannelSettings.driver(config, run.run(), name)
              .udpMtu(packet)
              .termLength(Math.min(term, config.network().channel().term()))
              .build();
    }
  }

  /**
   * Tries the direct route. Blocks.
   *
   * @param own this node's local configuration
   * @throws RouteChange if the node is to be a guest
   * @throws JoinException if no route works
   */
  Found find(RunConfig own) {
    if (request.mode() == RouteRequest.Mode.TLS) {
      throw throughGateway(FORCED);
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return direct(own);
      } catch (IOException e) {
        if (attempt == ATTEMPTS || Thread.currentThread().isInterrupted()) {
          throw JoinException.temporary(String.valueOf(e.getMessage()));
        }
        LOG.info("asking for a route again: {}", e.getMessage());
      }
    }
  }

  private Found direct(RunConfig own) throws IOException {
    int term = reserve();
    if (run.server().onThisMachine()) {
      return new Found(0, term, "shared memory");
    }
    long began = System.nanoTime();
    PacketSize size = PacketSize.find(system, run, own);
    LOG.info("probed the packet size in {} ms: {}", (System.nanoTime() - began) / 1_000_000, size);
    if (size.bytes() == 0) {
      throw throughGateway(size.note());
    }
    return new Found(size.bytes(), term, size.describe(run));
  }

  private int reserve() throws IOException {
    boolean local = run.server().onThisMachine();
    RouteService.Reserved room =
        RouteService.ask(
            system, run.address(), replyTo -> new RouteService.Reserve(local, replyTo));
    if (room.refusal() != null) {
      throw throughGateway(PlainText.line(room.refusal(), PlainText.REASON));
    }
    return room.term();
  }

  /** How a member ends whose packets have stopped arriving. Blocks. */
  RuntimeException blocked(PacketSize found) {
    return found.bytes() > 0 ? new RouteChange(found.note(), null) : throughGateway(found.note());
  }

  private RuntimeException throughGateway(String why) {
    if (request.mode() == RouteRequest.Mode.DIRECT) {
      return noRoute(why, "--route direct rules out TLS");
    }
    if (request.invitation() != null) {
      return new RouteChange(why, request.invitation());
    }
    try {
      RouteService.GatewayOpened answer =
          RouteService.ask(system, run.address(), RouteService.OpenGateway::new);
      return answer.invitation() != null
          ? new RouteChange(why, Invitation.parse(answer.invitation()))
          : noRoute(
              why,
              "the coordinator cannot open its TLS port: "
                  + PlainText.line(answer.refusal(), PlainText.REASON));
    } catch (IOException | ConfigException e) {
      return noRoute(why, String.valueOf(e.getMessage()));
    }
  }

  /** The failure of a node with neither route; the arguments say why each one fails. */
  static JoinException noRoute(String direct, String tls) {
    return JoinException.temporary(
        direct.equals(FORCED)
            ? "--route tls is not possible: " + tls
            : "tensors cannot travel: "
                + direct
                + ", and "
                + tls
                + (direct.startsWith("UDP") ? "; " + OPEN_UDP : ""));
  }
}
