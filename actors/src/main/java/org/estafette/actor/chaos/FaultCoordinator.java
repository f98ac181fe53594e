package org.estafette.actor.chaos;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.ResumePosition;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultKind;
import org.estafette.fault.FaultPlan;
import org.estafette.fault.FaultTracker;
import org.estafette.fault.Targets;
import org.estafette.fault.VersionTriggers;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.run.PausableClock;
import org.estafette.training.transport.TensorPort;

/**
 * Injects the faults of a run. At its time or model version each fault is sent to the nodes that it
 * concerns, which report how often it took effect; both are recorded. Times are those of the run's
 * clock, which stops in a pause.
 */
final class FaultCoordinator extends AbstractBehavior<FaultCoordinator.Message> {
  /** How long to wait for the reports of other nodes after a fault is over. */
  private static final Duration REPORT_WAIT = Duration.ofSeconds(1);

  /** How much earlier than the run's clock a timer may fire, in seconds. */
  private static final double TIMER_TOLERANCE = 0.01;

  private final TimerScheduler<Message> timers;
  private final FaultInjection run;
  private final PausableClock clock;
  private final TensorPort port;
  private final VersionTriggers triggers;
  private final FaultTracker tracker;
  private final LiveTargets targets;
  private final Map<Long, Active> active = new TreeMap<>();
  private long timed;
  private long seed;

  /** An active fault and its end in {@link System#nanoTime}. */
  private record Active(Fault fault, long untilNanos) {
    double left() {
      return (untilNanos - System.nanoTime()) / 1e9;
    }
  }

  sealed interface Message {}

  record Joined(RegisteredWorker worker, boolean refusesFaults) implements Message {}

  record Left(PeerId worker, int incarnation) implements Message {}

  record Version(long version) implements Message {}

  /** A node has reported how often a fault took effect there. */
  record Reported(long id, long hits) implements Message {}

  /** Adds faults to the plan, unless one has an unknown name. */
  record Plan(FaultPlan plan, CompletableFuture<Reply> reply) implements Message {}

  record End() implements Message {}

  /** The number makes each one a distinct timer key, even for equal faults at the same time. */
  private record Due(long number, double at, Fault fault) implements Message {}

  private record Over(long id) implements Message {}

  /**
   * @param first the number of the next fault, which is above those from before a resume
   */
  FaultCoordinator(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      FaultInjection run,
      PausableClock clock,
      ResumePosition position,
      TensorPort port,
      long first) {
    super(context);
    this.timers = timers;
    this.run = run;
    this.clock = clock;
    this.port = port;
    this.targets = new LiveTargets(Cluster.get(context.getSystem()), run);
    this.triggers = new VersionTriggers(run.plan);
    this.tracker =
        new FaultTracker(
            (at, event) -> run.tellServer(new ServerMessage.FaultOccurred(event)), first);
    this.seed = run.plan.seed();
    // Faults before the resume position have already been injected.
    double since = position.seconds() == 0 ? 0 : position.seconds() + 2 * TIMER_TOLERANCE;
    run.plan.faults().stream().filter(t -> t.at() >= since).forEach(this::schedule);
    triggers.reached(position.version());
    run.awaits(triggers.next());
  }

  private void schedule(FaultPlan.Timed t) {
    arm(new Due(timed++, t.at(), t.fault()));
  }

  private void arm(Due due) {
    double left = Math.max(0, due.at() - clock.getAsDouble());
    timers.startSingleTimer(due, Duration.ofNanos((long) (left * 1e9)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::handle).build();
  }

  private Behavior<Message> handle(Message message) {
    switch (message) {
      case Joined m -> onJoined(m);
      case Left m -> targets.left(m.worker(), m.incarnation());
      case Version m -> onVersion(m);
      case Reported m -> onReported(m);
      case Plan m -> onPlan(m);
      case Due m -> onDue(m);
      case Over m -> over(m.id());
      case End m -> onEnd();
    }
    return this;
  }

  private void onJoined(Joined m) {
    RegisteredWorker worker = m.worker();
    targets.joined(worker, m.refusesFaults());
    tracker.joined(now(), worker.id(), worker.incarnation());
    active.forEach((id, a) -> {
      if (concerns(a.fault(), worker.id()) && !(a.fault() instanceof Fault.Freeze)) {
        tell(worker, id, a);
      }
      tellHosts(id, a); // A divided worker may have new ones.
    });
  }

  private void onVersion(Version m) {
    triggers.reached(m.version()).forEach(this::dispatch);
    run.awaits(triggers.next());
  }

  private void onPlan(Plan m) {
    Targets live = targets.now();
    String unknown =
        m.plan()
            .all()
            .flatMap(fault -> FaultKind.names(fault).stream())
            .filter(name -> !targets.known(name) && !live.names().contains(name))
            .findFirst()
            .flatMap(live::obstacle)
            .orElse(null);
    if (unknown != null) {
      m.reply().complete(new Reply.Invalid(unknown));
      return;
    }
    seed = m.plan().seed() == 0 ? seed : m.plan().seed();
    m.plan().faults().forEach(this::schedule);
    m.plan().versioned().forEach(triggers::add);
    run.awaits(triggers.next());
    Stream<Fault> all =
        Stream.concat(
            m.plan().faults().stream()
                .flatMap(t ->
                    t.at() <= clock.getAsDouble()
                        ? aimed(t.fault(), live).stream()
                        : Stream.of(t.fault())),
            m.plan().versioned().stream().map(FaultPlan.AtVersion::fault));
    m.reply().complete(new Reply.Done(all.map(FaultKind::text).collect(Collectors.joining("; "))));
  }

  private void onDue(Due m) {
    if (clock.getAsDouble() < m.at() - TIMER_TOLERANCE) {
      arm(m); // The run was paused since the timer was started.
    } else {
      dispatch(m.fault());
    }
  }

  private void dispatch(Fault fault) {
    Targets live = targets.now();
    FaultKind.names(fault).stream()
        .filter(name -> !canDoWithout(fault, name))
        .flatMap(name -> live.obstacle(name).stream())
        .findFirst()
        .ifPresentOrElse(why -> refuse(fault, why), () -> carryOut(fault, live));
  }

  /**
   * A worker that is starting gets lasting faults when it joins, and hosts outlive their worker.
   */
  private boolean canDoWithout(Fault fault, String name) {
    return switch (fault) {
      case Fault.Slow _, Fault.Poison _, Fault.Cut _, Fault.Partition _ -> targets.starting(name);
      case Fault.OfPart f -> !run.hostsOf(f.who()).isEmpty();
      default -> false;
    };
  }

  private void carryOut(Fault fault, Targets live) {
    switch (fault) {
      case Fault.Kill k when k.who().isServer() -> killServer(k);
      case Fault.Kill k -> killWorker(k);
      case Fault.Slow f when f.who().isServer() -> refuse(f, "the server takes no local steps");
      case Fault.Poison f when f.who().isServer() -> refuse(f, "the server takes no local steps");
      case Fault.Freeze f when f.who().isServer() -> {
        begin(f); // The server records the fault, which it cannot do while it is frozen.
        run.tellServer(new ServerMessage.FreezeServer(f.seconds()));
      }
      case Fault.SkewClock f ->
          refuse(f, "a run uses only monotonic clocks, so the wall clock has no effect");
      case Fault.KillDriver f -> killDriver(f);
      case Fault.OfPart f -> strikePart(f);
      case Fault.Drawn d ->
          d.mix()
              .draw(d.key(), live)
              .ifPresentOrElse(this::dispatch, () -> refuse(d, "no worker is in reach"));
      case Fault.Isolate f ->
          targets
              .nodeOf(f.who())
              .ifPresentOrElse(
                  node -> isolate(f, node),
                  () -> refuse(f, "the node of " + f.who() + " has left"));
      case Fault.OfNodes f -> strikeNodes(f);
      default -> begin(fault);
    }
  }

  private void refuse(Fault fault, String why) {
    tracker.refused(now(), fault, why);
  }

  /** The faults that will be recorded for this one, if it is due now. */
  private List<Fault> aimed(Fault fault, Targets live) {
    return fault instanceof Fault.OfNodes f
            && killedStandby(f).isEmpty()
            && f.names().stream()
                .allMatch(n -> live.obstacle(n).isEmpty() && !participants(n).isEmpty())
        ? FaultFormat.aim(f, this::participants)
        : List.of(fault);
  }

  private Optional<Member> killedStandby(Fault.OfNodes f) {
    return f.kind() == FaultKind.KILL
        ? targets.nodeOf(f.names().getFirst()).flatMap(LiveTargets.Node::standby)
        : Optional.empty();
  }

  private List<PeerId> participants(String name) {
    return PeerId.named(name)
        .map(List::of)
        .or(() -> targets.nodeOf(name).map(LiveTargets.Node::participants))
        .orElse(List.of());
  }

  private void strikeNodes(Fault.OfNodes f) {
    Optional<Member> standby = killedStandby(f);
    if (standby.isPresent()) {
      long id = tracker.began(now(), f);
      StandbyFaults.send(getContext().getSystem(), standby.get(), new WorkerMessage.Kill(id, 0));
      tracker.addEffects(id, 1);
      tracker.ended(now(), id);
      return;
    }
    Map<String, List<PeerId>> all = new HashMap<>();
    for (String name : f.names()) {
      List<PeerId> ofName = participants(name);
      if (ofName.isEmpty()) {
        refuse(f, name + " has no workers");
        return;
      }
      all.put(name, ofName);
    }
    FaultFormat.aim(f, name -> all.getOrDefault(name, List.of())).forEach(this::dispatch);
  }

  private void isolate(Fault.Isolate f, LiveTargets.Node node) {
    if (node.serves() && FaultKind.named(f).stream().anyMatch(who -> !who.isServer())) {
      refuse(
          f,
          f.who()
              + " runs on the server's node (expected who = server, or a worker with a node of its"
              + " own, as with --processes)");
      return;
    }
    long id = tracker.began(now(), f);
    Active a = new Active(f, System.nanoTime() + (long) (f.seconds() * 1e9));
    if (node.serves()) {
      run.activeFaults().begin(id, f, f.seconds(), seed);
    } else {
      // All of them are told, since one may be just ending.
      node.workers().forEach(worker -> tell(worker, id, a));
      node.hosts().forEach(host -> run.inject(host, id, f, f.seconds(), seed));
      node.standby()
          .ifPresent(m -> StandbyFaults.send(getContext().getSystem(), m, message(id, a)));
    }
    targets.isolated(node, a.untilNanos());
    active.put(id, a);
    timers.startSingleTimer(new Over(id), Duration.ofNanos((long) (f.seconds() * 1e9)));
  }

  private void killServer(Fault.Kill k) {
    if (run.canCrashServer()) {
      tracker.began(now(), k);
      run.tellServer(new ServerMessage.CrashServer());
    } else {
      refuse(k, "no other node can take over the server; train --processes --standby starts one");
    }
  }

  private void killWorker(Fault.Kill k) {
    RegisteredWorker worker = Objects.requireNonNull(targets.worker(k.who()));
    long id = tracker.began(now(), k);
    if (worker.guest() || !run.processes().kill(worker.key(), k.downtime())) {
      worker.tell(new WorkerMessage.Kill(id, k.downtime()));
    }
  }

  private void strikePart(Fault.OfPart f) {
    List<HostInfo> hosts = run.hostsOf(f.who());
    if (f.index() >= hosts.size()) {
      refuse(
          f,
          hosts.isEmpty()
              ? f.who() + " is not " + f.kind().whole() + " at the moment"
              : "the last " + f.kind().name() + " of " + f.who() + " is " + (hosts.size() - 1));
      return;
    }
    HostInfo host = hosts.get(f.index());
    long id = tracker.began(now(), f);
    if (f.fault() instanceof Fault.Kill k) {
      if (host.guest() || !run.processes().kill(host.key(), k.downtime())) {
        run.inject(host, id, f, 0, seed);
      }
      return;
    }
    run.inject(host, id, f, f.seconds(), seed);
    active.put(id, new Active(f, System.nanoTime() + (long) (f.seconds() * 1e9)));
    timers.startSingleTimer(new Over(id), Duration.ofNanos((long) (f.seconds() * 1e9)));
  }

  private void killDriver(Fault.KillDriver k) {
    RegisteredWorker worker = targets.worker(k.who());
    if (worker != null && worker.guest()) {
      refuse(k, k.who() + " is a guest, which has no media driver");
    } else if (worker == null || worker.endpoint().sharesMemoryWith(port.endpoint())) {
      if (run.ownsDriver) {
        tracker.ended(now(), tracker.began(now(), k));
        port.killDriver();
      } else {
        refuse(k, "the media driver of " + k.who() + " runs in the process that starts the others");
      }
    } else {
      long id = tracker.began(now(), k);
      tell(worker, id, new Active(k, System.nanoTime()));
      tracker.ended(now(), id);
    }
  }

  /** Starts a fault that lasts for a while, here and at the nodes of the workers concerned. */
  private void begin(Fault fault) {
    double seconds = fault.seconds();
    long id = tracker.began(now(), fault);
    Active a = new Active(fault, System.nanoTime() + (long) (seconds * 1e9));
    active.put(id, a);
    run.activeFaults().begin(id, fault, seconds, seed);
    targets.workers().stream()
        .filter(w -> concerns(fault, w.id()))
        .forEach(worker -> tell(worker, id, a));
    tellHosts(id, a);
    timers.startSingleTimer(
        new Over(id),
        Duration.ofNanos((long) (seconds * 1e9))
            .plus(reported(fault) ? REPORT_WAIT : Duration.ZERO));
  }

  /** Whether a worker's node has to inject it; message faults are injected by the sender. */
  private static boolean concerns(Fault fault, PeerId worker) {
    return switch (fault) {
      case Fault.Freeze f -> f.who().equals(worker);
      case Fault.Slow f -> f.who().equals(worker);
      case Fault.Poison f -> f.who().equals(worker);
      case Fault.FillDisk _, Fault.OfPart _, Fault.Isolate _ -> false;
      default -> true;
    };
  }

  /** Hosts inject the faults of the messages that they send. */
  private void tellHosts(long id, Active a) {
    if (concerns(a.fault(), PeerId.SERVER)
        && !(a.fault() instanceof Fault.Freeze)
        && a.left() > 0) {
      run.hosts().forEach(host -> run.inject(host, id, a.fault(), a.left(), seed));
    }
  }

  private static boolean reported(Fault fault) {
    return !(fault instanceof Fault.Freeze || fault instanceof Fault.FillDisk);
  }

  private void tell(RegisteredWorker worker, long id, Active a) {
    if (a.fault() instanceof Fault.KillDriver || a.left() > 0) {
      worker.tell(message(id, a));
    }
  }

  private WorkerMessage.InjectFault message(long id, Active a) {
    return new WorkerMessage.InjectFault(
        id, Math.max(0, a.left()), seed, FaultFormat.render(a.fault()));
  }

  private void onReported(Reported m) {
    if (active.containsKey(m.id())) {
      tracker.addEffects(m.id(), m.hits());
    } else {
      tracker.late(now(), m.id(), m.hits());
    }
  }

  private void over(long id) {
    Active a = active.remove(id);
    long here = run.activeFaults().met(id);
    boolean once =
        a != null
            && (a.fault() instanceof Fault.Freeze
                || a.fault() instanceof Fault.OfPart
                || a.fault() instanceof Fault.Isolate);
    tracker.addEffects(id, once ? 1 : here);
    tracker.ended(now(), id);
  }

  /** Ends all faults, and records the effects that have been reported so far. */
  private void onEnd() {
    timers.cancelAll();
    List.copyOf(active.keySet()).forEach(this::over);
    run.awaits(Long.MAX_VALUE);
  }

  private double now() {
    return clock.getAsDouble();
  }
}
