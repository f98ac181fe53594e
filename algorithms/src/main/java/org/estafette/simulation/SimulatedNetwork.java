package org.estafette.simulation;

import java.util.function.Consumer;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.fault.ActiveFaults;
import org.jspecify.annotations.Nullable;

/** Delivers, delays, loses and duplicates messages according to the plan and the active faults. */
final class SimulatedNetwork {
  /** A real channel refuses further tensors for a peer for which so many wait. */
  private static final int MOST_WAITING = 16;

  private final Simulator<?> simulator;

  /** Null if transfers share nothing. */
  final @Nullable SharedLines lines;

  long pushBytes;
  long answerBytes;

  SimulatedNetwork(Simulator<?> simulator) {
    this.simulator = simulator;
    SimulationPlan.Lines planned = simulator.plan.lines();
    this.lines = planned == null ? null : new SharedLines(planned);
  }

  /**
   * Sends a message. It reaches a worker only in the incarnation that the sender knows, and a
   * server in whichever incarnation is running when it arrives.
   */
  void send(SimulatedNode<?> from, PeerId to, Message message) {
    if (message instanceof Update update) {
      simulator.history.sent(simulator.now, to, update);
    }
    if (message instanceof PseudoGradient push && push.outline() != null) {
      push.discard();
      transmit(from, to, push.with(Update.NO_TENSOR));
    } else {
      transmit(from, to, message);
    }
  }

  private void transmit(SimulatedNode<?> from, PeerId to, Message message) {
    SimulationPlan plan = simulator.plan;
    int incarnation = to.isServer() ? 0 : simulator.node(to).knownIncarnation;
    int legs = lines != null && lines.isForwarded(from.id, to) ? 2 : 1;
    double delay = legs * plan.links().between(from.id.slot(), to.slot()).delay(message);
    ActiveFaults.Impairment impairment =
        simulator.activeFaults.impairment(simulator.now, from.id, to);
    boolean repeated = false;
    if (message instanceof Update update) {
      if (to.isServer() && (update instanceof PseudoGradient || update instanceof DirectShare)) {
        pushBytes += Link.tensorBytes(update);
      } else if (from.id.isServer()) {
        answerBytes += Link.tensorBytes(update);
      }
      long number = message.header().sequence();
      int sender = from.id.slot() + plan.workers() * (from.incarnation - 1);
      if (plan.losses().loses(sender, to.slot(), number)) {
        lose(to, update, "lost in transit");
        return;
      }
      if (!impairment.arrives()) {
        lose(to, update, impairment.lost());
        return;
      }
      if (lines != null && lines.waiting(from.id, to) >= MOST_WAITING) {
        lose(to, update, "the queue for this peer is full");
        return;
      }
      repeated = plan.losses().duplicates(sender, to.slot(), number);
    } else if (!impairment.arrives()) {
      return;
    }
    boolean twice = repeated;
    Runnable passLink =
        () -> {
          double at = simulator.now + delay + impairment.delay();
          if (twice) {
            duplicate(simulator.now + 2 * delay + impairment.delay(), to, incarnation, message);
          }
          if (impairment.twice()) {
            duplicate(at + impairment.duplicateDelay(), to, incarnation, message);
          }
          simulator.schedule(at, to, incarnation, new ScheduledEvent.Arrival(message));
        };
    // Nobody takes the bytes for a dead receiver, so they load no line.
    if (lines == null || !simulator.node(to).live) {
      passLink.run();
      return;
    }
    Consumer<String> broken =
        why -> {
          if (message instanceof Update update) {
            lose(to, update, why);
          }
        };
    long bytes = Link.tensorBytes(message);
    lines.begin(simulator.now, from.id, to, new SharedLines.Transfer(bytes, passLink, broken));
  }

  /** Discards an update that will not arrive. */
  void lose(PeerId to, Update update, String why) {
    simulator.history.lost(simulator.now, to, update, why);
    update.discard();
  }

  private void duplicate(double at, PeerId to, int incarnation, Message message) {
    Update copy =
        switch (message) {
          case PseudoGradient p -> p.with(p.delta().retain());
          case NeighbourModel m -> new NeighbourModel(m.header(), m.tag(), m.parameters().retain());
          case NeighbourShare s -> new NeighbourShare(s.header(), s.tag(), s.values().retain());
          case DirectShare s -> s.retain();
          default -> null; // Only updates are repeated, and workers would ignore an answer.
        };
    if (copy != null) {
      simulator.history.duplicated(simulator.now, to, copy);
      simulator.schedule(at, to, incarnation, new ScheduledEvent.Arrival(copy));
    }
  }
}
