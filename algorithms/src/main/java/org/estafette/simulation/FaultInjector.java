package org.estafette.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.ActiveFaults;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultKind;
import org.estafette.fault.FaultPlan;
import org.estafette.fault.FaultTracker;
import org.estafette.fault.Targets;
import org.estafette.fault.VersionTriggers;

/** Injects the faults of a plan in virtual time and reports their effects. */
final class FaultInjector {
  private final Simulator<?> simulator;

  private final FaultTracker tracker;
  private final VersionTriggers triggers;
  private final List<Frozen> frozen = new ArrayList<>();

  private record Frozen(long id, double until) {}

  FaultInjector(Simulator<?> simulator, FaultPlan plan, FaultEvent.Listener listener) {
    this.simulator = simulator;

    this.tracker = new FaultTracker(listener, 1);
    this.triggers = new VersionTriggers(plan);
  }

  void add(FaultPlan more) {
    schedule(more.faults());
    more.versioned().forEach(triggers::add);
  }

  void schedule(List<FaultPlan.Timed> faults) {
    for (FaultPlan.Timed t : faults) {
      simulator.schedule(t.at(), PeerId.SERVER, 0, new ScheduledEvent.Mishap(t.fault()));
    }
  }

  /** Schedules the faults that are triggered by this model version. */
  void versionReached(long version) {
    for (Fault fault : triggers.reached(version)) {
      simulator.schedule(simulator.now, PeerId.SERVER, 0, new ScheduledEvent.Mishap(fault));
    }
  }

  void inject(Fault fault) {
    double now = simulator.now;
    Targets targets = targets();
    for (String name : FaultKind.names(fault)) {
      Optional<String> obstacle = targets.obstacle(name);
      if (obstacle.isPresent()) {
        tracker.refused(now, fault, obstacle.get());
        return;
      }
    }
    switch (fault) {
      case Fault.Drawn d ->
          d.mix()
              .draw(d.key(), targets)
              .ifPresentOrElse(
                  this::inject, () -> tracker.refused(now, d, "no worker is in reach"));
      case Fault.Isolate f -> isolate(now, f, FaultKind.named(f).getFirst());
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

  /** Each participant is a node of its own here, and has no other name. */
  private Targets targets() {
    SortedSet<PeerId> live = simulator.living();
    if (simulator instanceof ServerSimulator && simulator.serverNode.live) {
      live.add(PeerId.SERVER);
    }
    return new Targets(
        List.copyOf(live),
        List.of(),
        live.stream()
            .filter(who -> simulator.now < simulator.node(who).isolatedUntil)
            .collect(Collectors.toMap(PeerId::toString, _ -> Targets.ISOLATED)));
  }

  /** A worker that is given up joins again when it has healed; a server has a successor at once. */
  private void isolate(double now, Fault.Isolate fault, PeerId who) {
    FailureDetector detector = simulator.detector;
    boolean removed = fault.seconds() > detector.removed();
    double seconds = removed && who.isServer() ? detector.removed() : fault.seconds();
    frozen.add(new Frozen(tracker.began(now, fault), now + seconds));
    // The tracker does not know the number 0, so the blocked messages are not reported.
    simulator.activeFaults.begin(now, 0, new Fault.Partition(Set.of(who), seconds));
    simulator.node(who).isolatedUntil = now + seconds;
    if (fault.seconds() <= detector.unreachable()) {
      return;
    }
    Consumer<String> tell = what -> detector.events().accept("node " + who + " " + what);
    after(detector.unreachable(), () -> tell.accept("cannot be reached"));
    if (removed) {
      after(
          detector.removed(),
          () -> {
            tell.accept("was removed as unreachable");
            simulator.die(who, 0);
          });
    } else {
      after(seconds, () -> tell.accept("can be reached again"));
    }
  }

  private void after(double seconds, Runnable then) {
    simulator.schedule(
        simulator.now + seconds, PeerId.SERVER, 0, new ScheduledEvent.Consequence(then));
  }

  private void injectIntoPart(double now, Fault.OfPart fault) {
    SimulatedNode<?> node = simulator.node(fault.who());
    if (!(node.setup().stepTime() instanceof DividedTime time)) {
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
