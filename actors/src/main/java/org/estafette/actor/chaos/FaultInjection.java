package org.estafette.actor.chaos;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.FaultHooks;
import org.estafette.actor.server.ResumePosition;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.method.ConfiguredFaults;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.run.PausableClock;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * The fault injection of a run, on the node that has the run's actor: forwards run events and
 * requested faults to the {@link FaultCoordinator}. Exists only if {@code estafette.faults.enabled}
 * is on. Thread-safe.
 */
public final class FaultInjection implements FaultHooks {
  /** Exit status of a process that was killed by SIGKILL. */
  private static final int KILLED = 137;

  private static final long MAX_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  final int ownWorkers;
  final boolean ownsDriver;
  final FaultPlan plan;
  private final NodeFaults activeFaults = new NodeFaults("coordinator");
  private final CompletableFuture<ActorRef<FaultCoordinator.Message>> coordinator =
      new CompletableFuture<>();
  private volatile ProcessKiller processes = (key, downtime) -> false;
  private volatile boolean serverMayCrash;
  private volatile long versionAwaited = Long.MAX_VALUE;
  private final List<ServerMessage> buffered = new ArrayList<>();
  private @Nullable Consumer<ServerMessage> serving;
  private volatile boolean over;
  private @Nullable Hosts hosts;
  private Map<PeerId, List<HostInfo>> hostsOfWorkers = Map.of();

  private Supplier<Set<String>> guests = Set::of;

  private FaultInjection(RunConfig config, boolean ownsDriver) {
    this.ownWorkers = config.workers().count();
    this.ownsDriver = ownsDriver;

    this.plan = ConfiguredFaults.plan(config);
  }

  /**
   * Null if the run allows no faults.
   *
   * @param ownsDriver whether the media driver runs in this process
   * @throws ConfigException if the plan cannot be read
   */
  public static @Nullable FaultInjection of(RunConfig config, boolean ownsDriver) {
    return config.faults().enabled() ? new FaultInjection(config, ownsDriver) : null;
  }

  public NodeFaults activeFaults() {
    return activeFaults;
  }

  public void processes(ProcessKiller killer) {
    processes = killer;
  }

  /** Allows crashing this process: it hosts only the server, and a standby can take over. */
  public void serverMayCrash() {
    serverMayCrash = true;
  }

  /**
   * Lets faults reach the hosts of a divided model, and guests by name. Must come before {@link
   * #begin}.
   */
  public void reach(
      Hosts all, Map<PeerId, List<HostInfo>> ofWorkers, Supplier<Set<String>> guestNames) {
    guests = guestNames;
    hosts = all;
    hostsOfWorkers = ofWorkers;
  }

  Set<String> guests() {
    return guests.get();
  }

  List<HostInfo> hosts() {
    return hosts == null ? List.of() : hosts.all();
  }

  List<HostInfo> hostsOf(PeerId worker) {
    return hostsOfWorkers.getOrDefault(worker, List.of());
  }

  void inject(HostInfo host, long id, Fault fault, double left, long seed) {
    Objects.requireNonNull(hosts).inject(host.number(), id, fault, left, seed);
  }

  ProcessKiller processes() {
    return processes;
  }

  boolean canCrashServer() {
    return serverMayCrash;
  }

  /** The lowest version of the model at which a fault is due. */
  void awaits(long version) {
    versionAwaited = version;
  }

  /** Starts the {@link FaultCoordinator}, which numbers its faults from {@code first}. */
  public void begin(
      ActorContext<?> context,
      PausableClock clock,
      ResumePosition position,
      TensorPort port,
      long first) {
    Behavior<FaultCoordinator.Message> behavior =
        Actors.withTimers(
            (own, timers) -> new FaultCoordinator(own, timers, this, clock, position, port, first));
    coordinator.complete(context.spawn(behavior, "faults"));
  }

  /** Ends all faults: the node shuts down. */
  public void end() {
    over = true;
  }

  private void tell(FaultCoordinator.Message message) {
    coordinator.thenAccept(to -> to.tell(message));
  }

  @Override
  public synchronized void serving(Consumer<ServerMessage> me) {
    serving = me;
    buffered.forEach(me);
    buffered.clear();
  }

  /**
   * Delivers at once, or when the run's actor is up: the faults of a short run must not be lost.
   */
  synchronized void tellServer(ServerMessage message) {
    Consumer<ServerMessage> to = serving;
    if (to == null) {
      buffered.add(message);
    } else {
      to.accept(message);
    }
  }

  @Override
  public void joined(RegisteredWorker worker, NodeFacts facts) {
    tell(new FaultCoordinator.Joined(worker, facts.refusesFaults()));
  }

  @Override
  public void left(PeerId worker, int incarnation) {
    tell(new FaultCoordinator.Left(worker, incarnation));
  }

  @Override
  public void version(long version) {
    if (version >= versionAwaited) {
      versionAwaited = Long.MAX_VALUE; // The coordinator sets the next one.
      tell(new FaultCoordinator.Version(version));
    }
  }

  @Override
  public void reported(ServerMessage.FaultReport report) {
    tell(new FaultCoordinator.Reported(report.id(), report.met()));
  }

  @Override
  public void ending() {
    tell(new FaultCoordinator.End());
  }

  @Override
  public void crash() {
    Runtime.getRuntime().halt(KILLED);
  }

  @Override
  public void freeze(double seconds) {
    long until = System.nanoTime() + (long) (seconds * 1e9);
    while (!over && System.nanoTime() - until < 0) {
      LockSupport.parkNanos(MAX_PARK_NANOS);
    }
  }

  public void inject(String text, double now, CompletableFuture<Reply> reply) {
    try {
      tell(new FaultCoordinator.Plan(FaultPlanReader.request(text, now), reply));
    } catch (ConfigException e) {
      reply.complete(new Reply.Invalid(String.valueOf(e.getMessage())));
    }
  }
}
