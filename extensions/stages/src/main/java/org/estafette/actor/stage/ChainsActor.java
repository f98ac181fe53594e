package org.estafette.actor.stage;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.stages.Boundaries;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Carries out what the {@link ChainRoster} decides: has hosts load their layers, starts a worker
 * for each chain, and ends it when a stage is lost or hangs.
 *
 * <p>Time is counted in ticks, so that a coordinator that has slept does not take its stages for
 * silent.
 */
final class ChainsActor extends AbstractBehavior<ChainsActor.Message> {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Hosts report every second, so a shorter timeout would lose healthy ones. */
  private static final int LEAST_TIMEOUT = 4;

  private static final double QUEUED_BYTES = 8 << 20;

  /** After this many chains in a row have failed, another would too. */
  private static final int MAX_FAILURES = 3;

  /** A chain whose packets were wrong may well fail again, and must not do so in a tight loop. */
  private static final double BACKOFF_SECONDS = 5;

  /** A wait that is over sooner is not worth a line. */
  private static final int ANNOUNCE_AFTER = 2;

  sealed interface Message {}

  record Joined(HostInfo host) implements Message {}

  record Lost(int host, String why, boolean orderly) implements Message {}

  record Heard(int host, Signal signal) implements Message {}

  record Over() implements Message {}

  private record Tick() implements Message {}

  private record Task(Runnable run) implements Message {}

  private final Chains owner;
  private final Chains.Setup setup;
  private final Hosts hosts;
  private final StagesSection wanted;
  private final Executor later;
  private final TimerScheduler<Message> timers;
  private final HostPool pool;
  private final int timeout;
  private final Map<Integer, RunningChain> chains = new TreeMap<>();
  private final ConfiguredStages stages;
  private final ChainRoster roster;
  private long lastId;
  private int now;
  private boolean changed = true;
  private double deadline = Double.POSITIVE_INFINITY;
  private String lacking = "";
  private String awaited = "";
  private int awaitedSince;
  private int failures;
  private boolean over;

  /** Most runs never see a stage host, so nothing is prepared before the first one comes. */
  static Behavior<Message> create(Chains owner, Chains.Setup setup) {
    if (StagesSection.of(setup.parts().config()).fixed()) {
      return awake(owner, setup, null);
    }
    return Behaviors.receive(Message.class)
        .onMessage(
            Joined.class,
            m -> {
              if (ConfiguredStages.find(setup.parts()).isPresent()) {
                return awake(owner, setup, m);
              }
              setup.hosts().refuse(m.host().number(), "this run cannot divide its model");
              return Behaviors.same();
            })
        .onAnyMessage(_ -> Behaviors.same())
        .build();
  }

  private static Behavior<Message> awake(Chains owner, Chains.Setup setup, @Nullable Joined first) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          ChainsActor actor = new ChainsActor(context, timers, owner, setup);
          return actor.guarded(() -> Optional.ofNullable(first).ifPresent(actor::handle));
        }));
  }

  private ChainsActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Chains owner,
      Chains.Setup setup) {
    super(context);
    ActorRef<Message> self = context.getSelf();
    this.owner = owner;
    this.setup = setup;
    this.hosts = setup.hosts();
    this.wanted = StagesSection.of(setup.parts().config());
    this.stages = ConfiguredStages.of(setup.parts());
    this.timers = timers;
    this.later = task -> self.tell(new Task(task));
    this.pool = new HostPool(hosts, later);
    this.timeout = timeout(setup.parts().config());
    LinkTable links = pool.links;
    this.roster =
        new ChainRoster(
            wanted,
            new LayerPlacement(stages.costs(), (a, b) -> links.between(a.id(), b.id())),
            timeout / 4.0);
    WorkerSpawner.subscribe(
        context.getSystem(), context.messageAdapter(WorkerMessage.RunOver.class, _ -> new Over()));
    timers.startTimerWithFixedDelay(new Tick(), TICK);
  }

  /** The seconds for which a stage may be silent, or stand still. */
  static int timeout(RunConfig config) {
    return Math.clamp(config.workers().timeout().toSeconds(), LEAST_TIMEOUT, Integer.MAX_VALUE);
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(m -> guarded(() -> handle(m)))
        .onSignal(Terminated.class, s -> guarded(() -> workerEnded(s)))
        .onSignal(
            PostStop.class,
            s -> {
              chains.values().forEach(chain -> chain.link.close());
              return this;
            })
        .build();
  }

  /** The run would otherwise wait for ever for an actor that has failed. */
  private Behavior<Message> guarded(Runnable event) {
    try {
      event.run();
      if (!over) {
        advance();
      }
    } catch (RuntimeException e) {
      getContext().getLog().error("the chains cannot go on", e);
      fail(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
    return this;
  }

  private void fail(String why) {
    over = true;
    setup.fail().accept("no chain can train: " + why);
  }

  private void failed(String why) {
    if (++failures == MAX_FAILURES) {
      fail(why);
    }
  }

  private void handle(Message message) {
    switch (message) {
      case Joined m -> joined(pool.add(m.host()));
      case Lost m -> lost(m);
      case Heard m -> heard(m);
      case Tick _ -> tick();
      case Task m -> m.run().run();
      case Over _ -> {
        over = true;
        setup.log().live().awaiting("");
      }
    }
  }

  // Hosts.

  private void joined(KnownHost host) {
    if (!host.own()) {
      var facts = host.info.facts();
      say(host.name() + " joined: " + facts.hardware() + "; over " + facts.route());
    }
  }

  private void lost(Lost m) {
    KnownHost host = pool.remove(m.host());
    if (host != null) {
      String why = PlainText.line(m.why(), PlainText.REASON);
      dismiss(host, m.orderly() ? "has left" : "is gone: " + why);
    }
  }

  /** Takes a host out of the roster, and ends its chain at once. */
  private void dismiss(KnownHost host, String what) {
    withdraw(host);
    RunningChain chain = chainOf(host);
    if (chain == null || chain.id == null) {
      say(host.name() + " " + what); // Otherwise the worker's end says it.
    }
    if (chain != null) {
      lose(chain, chain.describe(host) + " " + what);
    }
  }

  private void withdraw(KnownHost host) {
    changed |= host.enlisted;
    host.enlisted = false;
    roster.lost(host.number());
  }

  private void heard(Heard m) {
    KnownHost host = pool.find(m.host());
    if (host == null) {
      return;
    }
    RunningChain chain = chainOf(host);
    if (m.signal() instanceof Signal.Report report) {
      if (host.silent) {
        host.silent = false;
        say(host.name() + " answers again");
      }
      boolean hung = host.hangs();
      host.report = report;
      host.silence = 0;
      if (host.hangs() && !hung) {
        dismiss(host, "hangs: it answers, but has stopped computing (workers.timeout)");
      } else if (hung && !host.hangs()) {
        say(host.name() + " computes again");
      }
      if (report.leaving() && host.enlisted) {
        withdraw(host);
        if (chain != null) {
          say(host.name() + " leaves after the round of " + chain.key());
          retire(chain);
        }
      }
    } else if (m.signal() instanceof Signal.Broken b
        && chain != null
        && b.chain() == chain.plan.id()) {
      String why = chain.describe(host) + " cannot go on: " + b.why();
      lose(chain, why);
      chain.planned = false;
      failed(why);
    }
  }

  private void tick() {
    now++;
    for (KnownHost host : pool.all()) {
      host.silence = owner.active.remove(host.number()) ? 0 : host.silence + 1;
      if (!host.silent && host.silence >= patience(host)) {
        host.silent = true;
        dismiss(host, "has been silent for " + host.silence + " s (workers.timeout)");
      }
    }
    for (RunningChain chain : List.copyOf(chains.values())) {
      // Later than a silent host is noticed, which is the better explanation.
      int still = chain.tick();
      if (chain.members.stream().allMatch(host -> still >= patience(host) + LEAST_TIMEOUT)) {
        lose(chain, "nothing has passed between its stages for " + still + " s (workers.timeout)");
      }
    }
    if (!awaited.isEmpty() && now - awaitedSince == ANNOUNCE_AFTER) {
      say(awaited);
    }
  }

  /** The timeout, and what a slow link needs for the pieces that may be queued at once. */
  private double patience(KnownHost host) {
    double transfer = Math.floor(QUEUED_BYTES / pool.links.worst(host.number()));
    return timeout + Math.min(transfer, 10.0 * timeout);
  }

  private @Nullable RunningChain chainOf(KnownHost host) {
    return chains.values().stream().filter(c -> c.members.contains(host)).findFirst().orElse(null);
  }

  // Chains.

  /** After each event: does what has become possible, and shows the result. */
  private void advance() {
    List<KnownHost> ready = pool.all().stream().filter(this::canEnlist).toList();
    for (KnownHost host : ready) {
      host.enlisted = true;
      roster.joined(host.candidate(), now);
      changed = true;
    }
    while (changed || now >= deadline) {
      changed = false;
      deadline = Double.POSITIVE_INFINITY;
      decide();
    }
    for (KnownHost host : ready) {
      if (chainOf(host) == null && lacking.isEmpty() && roster.settled() && !host.own()) {
        say(host.name() + " is a spare");
      }
    }
    chains.values().stream()
        .filter(chain -> chain.worker == null && chain.loading().isEmpty())
        .forEach(this::startWorker);
    List<StageStatus> all = chains.values().stream().flatMap(c -> c.status().stream()).toList();
    setup.log().live().report(StageStatus.FIELD, all.isEmpty() ? null : all);
    String next = lacking.isEmpty() ? loading() : lacking;
    awaitedSince = next.equals(awaited) ? awaitedSince : now;
    awaited = next;
    setup.log().live().awaiting(awaited);
  }

  private boolean canEnlist(KnownHost host) {
    return !host.enlisted
        && host.report != null
        && !host.report.leaving()
        && !host.silent
        && !host.hangs()
        && pool.measured(host)
        && chainOf(host) == null;
  }

  private void decide() {
    for (ChainRoster.Action action : roster.decide(now)) {
      switch (action) {
        case ChainRoster.Form m -> form(m.chain(), m.placed());
        case ChainRoster.Retire m -> {
          RunningChain chain = Objects.requireNonNull(chains.get(m.chain()));
          say(chain.key() + " gets a further stage after its round");
          retire(chain);
        }
      }
    }
    deadline = roster.nextDeadline(now);
    lacking = roster.awaited(now);
  }

  private String loading() {
    String names =
        chains.values().stream()
            .filter(chain -> chain.worker == null)
            .flatMap(chain -> chain.loading().stream().map(chain::describe))
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : "loading " + names;
  }

  private void form(int number, LayerPlacement.Chain placed) {
    double tokenBytes = stages.costs().boundaryBytes();
    ChainPlan plan =
        stages.plan(
            ++lastId,
            Boundaries.members(placed, wanted.activations(), tokenBytes, pool.links::between),
            placed.recomputes());
    List<KnownHost> members = plan.stages().stream().map(m -> pool.get(m.host())).toList();
    RunningChain chain = new RunningChain(number, plan, placed, members, new DriverLink(hosts));
    chains.put(number, chain);
    owner.drivers.put(plan.id(), chain.link);
    ChainLines.of(chain, wanted, pool.links).forEach(this::say);
    for (LayerPlacement.Share share : placed.shares()) {
      hosts.send(share.host().id(), new Signal.Load(plan, share.recompute()).packet());
    }
  }

  private void startWorker(RunningChain chain) {
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void joined(String key, String run, PeerId worker, String route) {
            later.execute(() -> registered(chain, worker));
          }

          @Override
          public void trained(int steps, long tokens, double loss, boolean roundOver) {
            if (roundOver) {
              later.execute(() -> failures = 0);
            }
          }
        };
    WorkerSetup worker =
        new WorkerSetup(
                chain.key(),
                0,
                setup.run(),
                setup.parts(),
                setup.port(),
                setup.threads(),
                ChainLines.facts(chain),
                listener)
            .training(encoder -> stages.newTrainer(chain.plan, chain.number, encoder, chain.link));
    hosts.addHostedWorker(chain.key());
    chain.worker = WorkerSpawner.start(getContext(), worker, chain.key() + "-" + chain.plan.id());
    getContext().watch(chain.worker);
  }

  private void registered(RunningChain chain, PeerId id) {
    if (chains.containsValue(chain)) {
      chain.id = id;
      owner.stages.put(id, chain.members.stream().map(host -> host.info).toList());
      chain.members.forEach(host -> hosts.countAs(host.number(), id));
    }
  }

  /** Ends a chain without its round. */
  private void lose(RunningChain chain, String why) {
    chain.link.lose(why);
    end(chain, new WorkerMessage.TrainingFailed(why, new TrainerLostException(why)));
  }

  /** Ends a chain after its round. */
  private void retire(RunningChain chain) {
    end(chain, new WorkerMessage.Stop());
  }

  private void end(RunningChain chain, WorkerMessage how) {
    chain.planned = true;
    if (chain.worker == null) {
      dissolve(chain);
    } else {
      chain.worker.tell(how);
    }
  }

  private void workerEnded(Terminated ended) {
    RunningChain chain =
        chains.values().stream()
            .filter(c -> c.worker != null && c.worker.path().equals(ended.getRef().path()))
            .findFirst()
            .orElseThrow();
    chain.link.close();
    double downtime = chain.planned ? 0 : BACKOFF_SECONDS;
    if (ended instanceof ChildFailed failed) {
      OptionalDouble killed = WorkerSpawner.downtime(failed.cause());
      downtime = killed.orElse(0);
      if (killed.isEmpty()) {
        failed(String.valueOf(failed.cause().getMessage()));
      }
    }
    if (over || downtime == 0) {
      dissolve(chain);
    } else if (Double.isFinite(downtime)) {
      Duration wait = Duration.ofNanos((long) (downtime * 1e9));
      timers.startSingleTimer(new Task(() -> dissolve(chain)), wait);
    }
  }

  /** Frees a chain's hosts, which keep their layers. */
  private void dissolve(RunningChain chain) {
    chains.remove(chain.number);
    owner.drivers.remove(chain.plan.id());
    chain.link.close();
    if (chain.id != null) {
      owner.stages.remove(chain.id);
    }
    for (KnownHost host : chain.members) {
      hosts.send(host.number(), new Signal.Release().packet());
      hosts.countAs(host.number(), null);
    }
    roster.ended(chain.number, now);
    changed = true;
  }

  private void say(String line) {
    if (!over) {
      setup.log().event(Metric.RunKind.NOTE, EventTopic.text("stages", line));
    }
  }
}
