package org.estafette.actor.protocol;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.channel.Endpoint;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.SharedModelKind;
import org.estafette.training.run.RunParts;
import org.estafette.training.wire.UpdateCodec;
import org.jspecify.annotations.Nullable;

/**
 * Everything a joining node needs to know about the run. Every release asks for it and must be able
 * to read it, whatever its protocol version: fields may be added, but never changed or removed.
 * Fields that the sender does not know are null or 0.
 *
 * @param run number of the run
 * @param wire version of the update format
 * @param config effective configuration as HOCON
 * @param server address for tensors to the server
 * @param keys fingerprint of the tensor channel's key; empty or null if there is none
 * @param name of the run
 * @param address of the coordinator, {@code host:port}
 * @param release of the coordinator
 * @param protocol newest version of the control protocol that it supports
 * @param oldestProtocol oldest version that it still supports
 * @param firstRun the number that the run had at its first start; it gets another with each resume
 * @param nodesValidate whether the coordinator cannot compute the model, and asks a node to
 *     validate
 */
public record RunDescription(
    long run,
    int wire,
    String config,
    Endpoint server,
    @Nullable String keys,
    @Nullable String name,
    @Nullable String address,
    @Nullable String release,
    int protocol,
    int oldestProtocol,
    long firstRun,
    boolean nodesValidate)
    implements ControlMessage {

  /** As from a release that does not tell the run's first number. */
  public RunDescription(
      long run,
      int wire,
      String config,
      Endpoint server,
      @Nullable String keys,
      @Nullable String name,
      @Nullable String address,
      @Nullable String release,
      int protocol,
      int oldestProtocol) {
    this(
        run,
        wire,
        config,
        server,
        keys,
        name,
        address,
        release,
        protocol,
        oldestProtocol,
        0,
        false);
  }

  /**
   * Describes a run of this node.
   *
   * @param server address for tensors to the server
   * @param keys fingerprint of the channel's key
   */
  public static RunDescription of(
      long run,
      long firstRun,
      RunParts parts,
      Endpoint server,
      @Nullable String keys,
      ActorSystem<?> system) {
    RunConfig config = parts.config();
    ProtocolVersions all = ProtocolVersions.own(UpdateCodec.VERSION);
    if (config.withoutServer() && ConfiguredPeers.compresses(config)) {
      all = all.withAllReduce();
    }
    if (parts.feed().queued()) {
      all = all.withScriptQueue();
    }
    if (parts.dataset() instanceof StreamedText text
        && !text.mixture().start().equals(StreamPosition.START)) {
      all = all.withStreamPosition();
    }
    ProtocolVersions any = config.rewards().enabled() ? all.withRewards() : all;
    ProtocolVersions own =
        SharedModelKind.of(config) == SharedModelKind.MODULES
            ? any.withPaths()
            : ExchangeKind.of(config) == ExchangeKind.REGIONS ? any.withRegions() : any;
    return new RunDescription(
        run,
        own.wire(),
        ConfigWriter.renderForNodes(config),
        server,
        keys,
        config.name(),
        Cluster.get(system).selfMember().address().hostPort().replaceFirst("^[^@]*@", ""),
        own.release(),
        own.newest(),
        own.oldest(),
        firstRun,
        parts.nodesValidate());
  }

  /** The same for a run and all its resumptions, if the coordinator's release tells. */
  public long identity() {
    return firstRun != 0 ? firstRun : run;
  }

  /** The versions that the coordinator supports. */
  public ProtocolVersions versions() {
    return new ProtocolVersions(release == null ? "" : release, protocol, oldestProtocol, wire);
  }

  /** The run's name and number, for messages. */
  public String title() {
    return (name == null ? "a run" : "run \"" + name + "\"") + " (" + Long.toHexString(run) + ")";
  }
}
