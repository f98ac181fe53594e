package org.estafette.actor.cluster;

import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.format.chat.VisibleText;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.monitor.NodeHealth.Check;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;

/**
 * What a node does for a run, as a member or as a guest: it has workers, or it hosts a part of the
 * model. {@link JoinedParts#work} chooses. It serves one attempt to join.
 */
public interface NodeWork extends AutoCloseable {
  /** The run's, with this node's own settings. */
  RunConfig config();

  /** The updates that the node's port carries. */
  Payloads payloads();

  PortPlan portPlan();

  /** What the run is told about this machine, whose tensors travel by that route. */
  NodeFacts facts(String route);

  /**
   * Spawns and watches its actors. They stop by themselves when the run is over, and the node then
   * ends; it fails if one of them has failed.
   *
   * @return their number
   */
  int start(
      ActorContext<?> context, WorkerRole.Plan plan, long run, TensorPort port, NodeFacts facts);

  /** Asks the actors to finish what they have begun, and to stop. Called on the same thread. */
  void leave();

  /** What it computes on, for the node's health. */
  String device();

  /** What has been shown by opening it, for {@code doctor}. */
  default String ability() {
    return "the model loads on this machine";
  }

  /** Whether the model, or its part, is loaded. */
  Check model();

  /** Waits for its threads. Comes before the port is closed, whose vectors they use. */
  void end();

  @Override
  void close();

  /** The refusal of a node that could not fetch what its work needs. */
  static JoinException cannotFetch(IOException cause) {
    String why = VisibleText.of(String.valueOf(cause.getMessage()));
    return cause instanceof NotAdmittedException
        ? JoinException.permanent(why)
        : JoinException.temporary(
            "cannot get the run's files: "
                + why
                + "; the next join goes on where this one stopped");
  }
}
