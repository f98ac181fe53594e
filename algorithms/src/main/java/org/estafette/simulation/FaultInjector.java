package org.estafette.simulation;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.ActiveFaults;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.fault.FaultTracker;
import org.estafette.fault.VersionTriggers;

/** Injects the faults of a plan in virtual time and reports their effects. */
final class FaultInjector {
  private final Simulator<?> simulator;
  private final FaultPlan plan;
  private final FaultTracker tracker;
  private final VersionTriggers triggers;
  private final List<Frozen> frozen = new ArrayList<>();

  private record Frozen(long id, double until) {}

  FaultInjector(Simulator<?> simulator, FaultPlan plan, FaultEvent.Listener listener) {
    this.simulator = simulator;
    this.plan = plan;
    this.tracker = new FaultTracker(listener, 1);
    this.triggers = new VersionTriggers(plan);
  }

  void schedule() {
    for (FaultPlan.Timed t : plan.faults()) {
      simulator.schedule(t.at(), PeerId.SERVER, 0, new ScheduledEvent.Mishap(t.fault()));
    }
  }

  /** Schedules the faults that are triggered by this model version. */
  void versionReached(long version) {
    for (Fault fault : triggers.reached(version)) {
      simulator.schedule(simulator.now, PeerId.SERVER, 0, new ScheduledEvent.Mishap(fault));
    }
  }

  /** Injects a fault now. */
  void inject(Fault fault) {
    double now = simulator.now;
    switch (fault) {
      case Fault.Kill k when !simulator.node(k.who()).live ->
          tracker.refused(now, k, k.who() + " is already dead");
      case Fault.Kill k -> {
        tracker.began(now, k);
        simulator.die(k.who(), k.downtime());
      }
      case Fault.Freeze f -> {
        frozen.add(new Frozen(tracker.began(now, f), now + f.seconds()));
        simulator.freeze(f.who(), now + f.seconds());
      }
      case Fault.FillDisk f when !simulator.saves() ->
          tracker.refused(now, f, "the server's state is never saved");
      case Fault.FillShm f -> tracker.refused(now, f, "the simulator has no shared memory");
      case Fault.KillDriver f -> tracker.refused(now, f, "the simulator has no media driver");
      case Fault.OfPart f -> injectIntoPart(now, f);
      case Fault.SkewClock f -> tracker.refused(now, f, "the simulator has no wall clock");
      default -> simulator.activeFaults.begin(now, tracker.began(now, fault), fault);
    }
  }

  private void injectIntoPart(double now, Fault.OfPart fault) {
    SimulatedNode<?> node = simulator.node(fault.who());
    if (!node.live) {
      tracker.refused(now, fault, fault.who() + " is dead");
    } else if (!(node.setup().stepTime() instanceof DividedTime time)) {
      tracker.refused(now, fault, fault.who() + " is not " + fault.kind().whole());
    } else if (fault.index() >= time.parts()) {
      tracker.refused(
          now,
          fault,
          fault.who() + " has only the " + fault.kind().name() + "s 0 to " + (time.parts() - 1));
    } else if (fault.fault() instanceof Fault.Kill kill) {
      tracker.began(now, fault);
      boolean others = Double.isInfinite(kill.downtime()) && time.parts() > 1;
      time.kill(fault.index(), others);
      simulator.die(kill.who(), others ? simulator.plan.detection() : kill.downtime());
    } else {
      double until = now + fault.seconds();
      double factor = fault.fault() instanceof Fault.Slow s ? s.factor() : Double.POSITIVE_INFINITY;
      frozen.add(new Frozen(tracker.began(now, fault), until));
      time.slow(fault.index(), now, until, factor);
    }
  }

  /** Reports the faults that have ended by then. */
  void endExpired(double time) {
    for (ActiveFaults.Expired over : simulator.activeFaults.takeExpired(time)) {
      tracker.addEffects(over.id(), over.effectCount());
      tracker.ended(over.at(), over.id());
    }
    if (!frozen.isEmpty()) {
      for (Frozen f : frozen) {
        if (f.until() <= time) {
          tracker.addEffects(f.id(), 1);
          tracker.ended(f.until(), f.id());
        }
      }
      frozen.removeIf(f -> f.until() <= time);
    }
  }

  /** Reports all faults as ended. */
  void endAll() {
    endExpired(simulator.now);
    for (ActiveFaults.Expired over : simulator.activeFaults.takeExpired(Double.POSITIVE_INFINITY)) {
      tracker.addEffects(over.id(), over.effectCount());
      tracker.ended(simulator.now, over.id());
    }
    frozen.forEach(f -> tracker.ended(simulator.now, f.id()));
    frozen.clear();
  }

  /** The replacement of a dead participant has started. */
  void replaced(PeerId who, int incarnation) {
    tracker.joined(simulator.now, who, incarnation);
  }
}
