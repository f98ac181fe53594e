package org.estafette.actor.protocol;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import org.estafette.actor.discovery.JoinException;
import org.estafette.channel.Endpoint;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * Everything a joining node needs to know about the run. Nodes of every protocol ask for it and
 * must be able to read it, to learn that they cannot join. So fields may be added, but never
 * changed or removed.
 *
 * @param run number of the run
 * @param wire version of the protocol
 * @param config effective configuration as HOCON
 * @param server address for tensors to the server
 * @param keys fingerprint of the tensor channel's key; empty or null if there is none
 * @param name of the run
 * @param address of the coordinator, {@code host:port}
 * @param release of the coordinator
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
    String name,
    String address,
    String release,
    long firstRun,
    boolean nodesValidate)
    implements ControlMessage {

  public static RunDescription of(
      long run,
      long firstRun,
      RunParts parts,
      Endpoint server,
      @Nullable String keys,
      ActorSystem<?> system) {
    RunConfig config = parts.config();
    return new RunDescription(
        run,
        ProtocolVersion.OWN.wire(),
        ConfigWriter.renderForNodes(config),
        server,
        keys,
        config.name(),
        Cluster.get(system).selfMember().address().hostPort().replaceFirst("^[^@]*@", ""),
        ProtocolVersion.RELEASE,
        firstRun,
        parts.nodesValidate());
  }

  public ProtocolVersion version() {
    return new ProtocolVersion(release, wire);
  }

  /**
   * @throws JoinException if the coordinator has another protocol than this node
   */
  public void checkProtocol() {
    if (!version().isCompatible()) {
      throw JoinException.permanent(version().refusal("the coordinator"));
    }
  }

  /** The run's name and number, for messages. */
  public String title() {
    return "run \"" + name + "\" (" + Long.toHexString(run) + ")";
  }
}
