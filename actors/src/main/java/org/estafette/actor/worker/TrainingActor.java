package org.estafette.actor.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.ServerMessage.ProcessEnd;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.memory.Lease;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.machine.ProcessUsage;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.reward.SampledGroup;
import org.estafette.training.run.PausableClock;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of a worker: registers with the run's actor, feeds a participant with events, and runs
 * its local steps on a separate thread.
 *
 * <p>Calls go one way. The actor calls its {@link WorkerExchange}, which calls the participant,
 * whose effects end in messages or in {@link LocalEffects}. Whatever comes back is a message to the
 * actor.
 *
 * <p>Workers queue deferred messages themselves. If an actor stops while it takes messages out of
 * Akka's stash, Akka sends the rest to dead letters, and their vectors would never return to the
 * pool. Workers have their own timers too, because Akka's cannot pause.
 */
final class TrainingActor extends AbstractBehavior<WorkerMessage> {
  /** Minimum seconds between telemetry reports; rounds of small models take milliseconds. */
  private static final double TELEMETRY_EVERY = 1;

  /** The logger whose warnings also reach the screen; see estafette-logback.xml. */
  private static final Logger SCRIPT_WARNINGS = LoggerFactory.getLogger("org.estafette.script");

  private static final String PAUSE_REPORT = "pause-report";
  private static final Duration PAUSE_REPORT_INTERVAL = Duration.ofSeconds(3);

  private final TimerScheduler<WorkerMessage> timers;
  private final String key;
  private final boolean hasSubserver;
  private final boolean guest;
  private final ProcessUsage usage;
  private final double telemetryEvery;
  private final PausableClock clock = new PausableClock(0);
  private final PausableTimers<WorkerMessage> pausable;
  private final WorkerInbox inbox;
  private final WorkerFaults faults;

  private final @Nullable PushEncoder encoder;
  private final TrainingThread thread;
  private final ServerRegistration server;
  private final WorkerSlot slot;
  private final LocalEffects local;
  private final WorkerExchange exchange;
  private final ProgressReporter progress;
  private final ScriptContact loops;
  private final boolean queued;

  /** How many of this worker's processes have failed in a row before the current one. */
  private final int failuresBefore;

  private final BiConsumer<Long, List<Double>> graded;

  /**
   * Messages that arrived while a fault froze this worker. Not a {@code StashBuffer}, which sends
   * the rest to dead letters, leases included, if the actor stops while unstashing.
   */
  private final Deque<WorkerMessage> deferred = new ArrayDeque<>();

  private long pause;
  private boolean leaving;

  /** Whether the run has finished, and only the code after the script's loop is left. */
  private boolean awaitsScript;

  private double telemetryDue;

  static Behavior<WorkerMessage> create(WorkerSetup setup, int failuresBefore) {
    return Actors.withTimers(
        (context, timers) -> new TrainingActor(context, timers, setup, failuresBefore));
  }

  private TrainingActor(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      WorkerSetup setup,
      int failuresBefore) {
    super(context);
    context.setLoggerName(TrainingActor.class); // Its helpers use the same name.
    TensorPort port = setup.port();
    this.timers = timers;
    this.key = setup.key();
    this.hasSubserver = setup.subserver().isPresent();
    this.guest = port.isGuest();
    this.usage = setup.parts().usage();
    // A push carries its loss, but a reward reaches the curve only with the telemetry.
    this.telemetryEvery = setup.parts().rewards().isPresent() ? 0 : TELEMETRY_EVERY;
    this.pausable = new PausableTimers<>(timers, clock);
    this.inbox = new WorkerInbox(context.getSelf());
    this.faults = new WorkerFaults(port.activeFaults(), port::killDriver);

    // The link to a subserver is fast, so pushes are not encoded.
    this.encoder = hasSubserver ? null : setup.parts().exchange().newEncoder();
    this.thread =
        new TrainingThread(
            "estafette-" + key, () -> setup.newTrainer(encoder), port::lease, faults, inbox::add);
    setup.parts().exchange().optimizerSnapshot().ifPresent(thread::shareState);
    Consumer<SampledGroup> sampled = group -> inbox.add(new WorkerMessage.GroupSampled(group));

    this.graded =
        setup
            .parts()
            .rewards()
            .map(rewards -> rewards.connect(setup.index(), sampled))
            .orElse((_, _) -> {});
    setup.parts().rewards().ifPresent(r -> thread.excludeWait(() -> r.idleNanos(setup.index())));
    if (encoder != null
        && !RegisteredWorker.startedByRun(key)
        && setup.config().server().outer().byAgreement()) {
      thread.askScript();
    }
    this.failuresBefore = failuresBefore;
    this.queued = setup.parts().feed().queued();
    String role = setup.subserver().map(WorkerSetup.Subserver::role).orElse(null);
    this.server =
        new ServerRegistration(context, timers, key, setup.config(), port, setup.facts(), role);
    this.loops = new ScriptContact(timers, context.getSelf()::tell, server::tell);
    thread.tellLoopsTo(loops);
    if (encoder != null) {
      thread.beforeLastPush(encoder::sendAll);
    }
    setup.threads().start(thread);
    this.slot = new WorkerSlot(setup, thread, faults, context.getSelf()::tell);
    this.local = new LocalEffects(context, key, port, thread, slot, pausable);
    var parts = new WorkerExchange.Parts(context, setup, server, slot, local, faults, inbox, clock);
    this.exchange =
        setup.parts().exchange() instanceof DecentralizedExchange
            ? new PeerExchange(parts)
            : new ServerExchange(parts, encoder, thread::ofScript);
    this.progress = new ProgressReporter(setup, server, slot, local);
  }

  @Override
  public Receive<WorkerMessage> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::deferOrHandle)
        .onSignal(PostStop.class, s -> onPostStop())
        .build();
  }

  /**
   * A frozen worker handles only faults; other messages, timers included, follow later in order.
   */
  private Behavior<WorkerMessage> deferOrHandle(WorkerMessage message) {
    double frozenFor = faults.frozenFor();
    if ((frozenFor == 0 && deferred.isEmpty())
        || message instanceof WorkerMessage.InjectFault
        || message instanceof WorkerMessage.Kill
        || message instanceof WorkerMessage.FaultOver) {
      return handle(message);
    }
    deferred.add(message);
    if (frozenFor > 0) {
      timers.startSingleTimer(
          new WorkerMessage.Unfreeze(), Duration.ofNanos((long) (frozenFor * 1e9)));
      return this;
    }
    Behavior<WorkerMessage> next = this;
    while (Behavior.isAlive(next) && !deferred.isEmpty()) {
      next = handle(deferred.remove());
    }
    return next;
  }

  private Behavior<WorkerMessage> handle(WorkerMessage message) {
    if (awaitsScript) {
      return afterRun(message);
    }
    Behavior<WorkerMessage> next = dispatch(message);
    progress.update(pausable.paused());
    return next;
  }

  private Behavior<WorkerMessage> dispatch(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.Waiting m -> {
        return onWaiting();
      }
      case WorkerMessage.RunOver m -> {
        return onRunOver(m);
      }
      case WorkerMessage.Stop m -> {
        return leave(
            pausable.paused()
                ? WorkerExchange.Departure.WHILE_PAUSED
                : WorkerExchange.Departure.WHILE_TRAINING);
      }
      case WorkerMessage.MayLeave m -> {
        return quit();
      }
      case WorkerMessage.Excused m when leaving -> {
        return quit();
      }
      case WorkerMessage.TrainingFailed m -> {
        return onFailure(m);
      }
      case WorkerMessage.RegisterAgain m
          when leaving && (hasSubserver || exchange instanceof PeerExchange) -> {
        return quit(); // Nobody would take its last round.
      }
      case WorkerMessage.Replaced m ->
          throw JoinException.permanent(WorkerMessage.Replaced.explain(key));
      case WorkerMessage.Servers m -> server.onServers(m);
      case WorkerMessage.TimerDue m -> onTimer(m.timer());
      case WorkerMessage.Pause m -> onPause(m);
      case WorkerMessage.Resume m -> onResume(m);
      case WorkerMessage.InjectFault m -> faults.on(m, timers::startSingleTimer);
      case WorkerMessage.FaultOver m -> onFaultOver(m);
      case WorkerMessage.Kill m -> onKill(m);
      case WorkerMessage.Unfreeze m -> {}
      case WorkerMessage.ScriptPlaced m -> loops.on(m);
      case WorkerMessage.LoopBegun m -> loops.ask();
      case WorkerMessage.LoopNoted m -> loops.on(m);
      // A script cannot report its loops before it is placed, so the registration is left to
      // repeat.
      case WorkerMessage.Registered m when queued && !loops.hasPlaced(m.incarnation()) -> {}
      case WorkerMessage.PeerRegistered m when queued && !loops.hasPlaced(m.incarnation()) -> {}
      case WorkerMessage.PrepareScorer m when m.ownCopy() -> slot.ask(m, exchange.modelCopy());
      case WorkerMessage.ForScorer m -> slot.ask(m, null);
      case WorkerMessage.UnloadScorer m -> slot.unloadScorer();
      case WorkerMessage.ScorerAnswered m -> server.tell(m.answer());
      case WorkerMessage.Graded m -> graded.accept(m.id(), m.rewards());
      case WorkerMessage.RunNamed m -> progress.runNamed(m.name());
      case WorkerMessage.Ping m -> onPing(m);
      case WorkerMessage.EvaluateCopy m -> evaluateCopy(m.id());
      default -> exchange.onMessage(message);
    }
    return this;
  }

  private void onPing(WorkerMessage.Ping ping) {
    progress.pinged(ping);
    if (ping.roundToEnd() > 0 && !leaving) {
      thread.endRounds(slot.registration(), ping.roundToEnd());
    }
  }

  private void evaluateCopy(long id) {
    Lease copy = exchange.modelCopy();
    if (copy == null) {
      evaluated(new WorkerMessage.Evaluated(id, null, WorkerMessage.EvaluateCopy.NO_COPY));
    } else {
      thread.evaluate(id, copy);
    }
  }

  private Behavior<WorkerMessage> onWaiting() {
    PeerId self = slot.id();
    switch (inbox.poll()) {
      case WorkerMessage.Ready m -> server.ready(thread.wantsModel());
      case WorkerMessage.OutOfData m -> {
        if (leaving || !thread.wantsModel() || self == null) {
          return leave(WorkerExchange.Departure.TRAINER_ENDED);
        }
        local.roundOver();
        server.tell(
            new ServerMessage.OutOfData(self.slot(), slot.incarnation(), m.epochs(), m.stopsRun()));
        if (m.stopsRun() && guest) {
          SCRIPT_WARNINGS.warn(
              "{} leaves because its script called stop(): a guest cannot end the run", key);
          return leave(WorkerExchange.Departure.TRAINER_ENDED);
        }
        if (!queued) {
          exchange.outOfData();
        }
      }
      case WorkerMessage.Released m -> {
        local.roundOver();
        exchange.suspend();
      }
      case WorkerMessage.MoreData m -> exchange.registerAgain();
      case WorkerMessage.ModelReceived m -> {
        if (self != null) {
          server.tell(new ServerMessage.ModelReceived(m.id(), self.slot()));
        }
      }
      case WorkerMessage.Arrived m -> {
        if (leaving
            && exchange instanceof ServerExchange
            && m.update() instanceof GlobalModel answer
            && (answer.assignment() == null || !holdsBack())) {
          m.update().discard(); // The last push has been answered.
          return quit();
        }
        exchange.onEvent(new Event.Received(m.update(), now()));
      }
      case WorkerMessage.RoundDone m -> {
        if (!current(m.registration())) {
          m.delta().close();
        } else {
          local.roundDone(m.overlaps());
          thread.computing().next();
          progress.trained(m.round(), m.result(), true);
          exchange.onEvent(
              new Event.RoundTrained(
                  m.round(), m.result(), m.seconds(), m.delta(), m.overlaps(), now()));
          if (now() >= telemetryDue) {
            tellTelemetry(m.result(), null);
          }
        }
      }
      case WorkerMessage.Stepped m -> {
        if (current(m.registration())) {
          TrainedRound r = m.soFar();
          progress.trained(m.round(), r, false);
          tellTelemetry(
              r,
              new ServerMessage.OpenRound(
                  m.round(), r.steps(), r.tokens(), r.meanLoss(), r.counted()));
        }
      }
      case WorkerMessage.GroupSampled m when self != null ->
          server.tell(new ServerMessage.Sampled(self.slot(), slot.incarnation(), m.group()));
      case WorkerMessage.RoundDropped m -> dropped(m);
      case WorkerMessage.Evaluated m -> evaluated(m);
      case WorkerMessage.Paused m -> reportPaused(m.pause());
      case WorkerMessage.TrainingFailed m -> {
        return onFailure(m);
      }
      case null, default -> {}
    }
    return this;
  }

  /** Fails this actor, so that its node does not mistake this for the end of the run. */
  private Behavior<WorkerMessage> onFailure(WorkerMessage.TrainingFailed m) {
    ProcessFailure process = ProcessFailure.in(m.cause());
    if (process != null && process.orderly()) {
      return leave(WorkerExchange.Departure.TRAINER_ENDED);
    }
    String line = m.what().lines().findFirst().orElse(""); // The others see a single line.
    deregister(line, process == null ? null : endOf(process));
    if (m.cause() instanceof TrainerLostException) {
      return Behaviors.stopped(); // Its parent starts another.
    }
    if (awaitsScript && process != null) {
      throw process.withRetries(0);
    }
    throw new IllegalStateException(key + " cannot train: " + m.what(), m.cause());
  }

  private ProcessEnd endOf(ProcessFailure process) {
    if (process.isRefusal()) {
      return ProcessEnd.REFUSED;
    }
    return awaitsScript || process.isLast(failuresBefore)
        ? ProcessEnd.GIVEN_UP
        : ProcessEnd.REPLACED;
  }

  /** Whether a round of that registration was ordered by the present participant. */
  private boolean current(int registration) {
    return exchange.started() && registration == slot.registration();
  }

  private void tellTelemetry(TrainedRound round, ServerMessage.@Nullable OpenRound open) {
    PeerId self = slot.id();
    if (self != null && round.steps() > 0) {
      telemetryDue = now() + telemetryEvery;
      ProcessUsage.Reading used = usage.now();
      server.tell(
          new ServerMessage.Telemetry(
              self.slot(),
              slot.incarnation(),
              round.learningRate(),
              round.gradientNorm(),
              used.memoryBytes(),
              used.processors(),
              used.gpus(),
              open,
              progress.figures(round)));
    }
  }

  private void evaluated(WorkerMessage.Evaluated m) {
    PeerId self = slot.id();
    if (self != null) {
      server.tell(
          ServerMessage.Evaluated.of(
              self.slot(), slot.incarnation(), m.id(), m.score(), m.failure(), null));
    }
  }

  /** Steps of an earlier registration are reported, too, so that all work is counted. */
  private void dropped(WorkerMessage.RoundDropped m) {
    PeerId self = slot.id();
    if (self == null || leaving || m.result().steps() == 0) {
      return; // When a worker leaves, the round that it had begun is reported as part of its end.
    }
    if (current(m.registration())) {
      exchange.onEvent(new Event.RoundDropped(m.round(), m.result(), m.why(), now()));
    } else {
      TrainedRound r = m.result();
      exchange.wasted(
          new Decision.Wasted(self, slot.incarnation(), m.round(), r.steps(), r.tokens(), m.why()));
    }
  }

  /** Stops the clock, the participant's timers and the training thread. Repeats are ignored. */
  private void onPause(WorkerMessage.Pause m) {
    if (m.pause() > pause) {
      pause = m.pause();
      pausable.pause();
      thread.pause(() -> inbox.add(new WorkerMessage.Paused(m.pause())));
    }
  }

  /** Reports that the training thread has paused, repeatedly until the worker is resumed. */
  private void reportPaused(long number) {
    PeerId self = slot.id();
    if (number == pause && pausable.paused()) {
      if (self != null) {
        server.tell(new ServerMessage.WorkerPaused(self.slot(), slot.incarnation(), pause));
      }
      timers.startSingleTimer(
          PAUSE_REPORT, new WorkerMessage.TimerDue(PAUSE_REPORT), PAUSE_REPORT_INTERVAL);
    }
  }

  private void onResume(WorkerMessage.Resume m) {
    if (m.pause() >= pause && pausable.paused()) {
      timers.cancel(PAUSE_REPORT);
      pausable.resume();
      thread.resume();
    }
  }

  private void onKill(WorkerMessage.Kill m) {
    if (faults.allowed()) { // Otherwise nothing would restart the worker.
      throw new WorkerFaults.Killed(key + " was killed by fault " + m.id(), m.downtime());
    }
  }

  private void onFaultOver(WorkerMessage.FaultOver m) {
    PeerId self = slot.id();
    long hits = faults.report(m);
    if (hits > 0 && self != null) {
      server.tell(new ServerMessage.FaultReport(self.slot(), slot.incarnation(), m.id(), hits));
    }
  }

  private void onTimer(String timer) {
    if (timer.equals(PAUSE_REPORT)) {
      reportPaused(pause);
    } else if (!server.due(timer)) {
      pausable.fired(timer);
      exchange.onEvent(new Event.TimerFired(timer, now()));
    }
  }

  private Behavior<WorkerMessage> onRunOver(WorkerMessage.RunOver m) {
    getContext().getLog().debug("{}: run over: {}", key, m.reason());
    getContext().getSystem().classicSystem().eventStream().publish(m);

    if (RunEnd.parse(m.reason()) instanceof RunEnd.Finished && thread.endFinished()) {
      awaitsScript = true;
      loops.close();
      exchange.suspend();
      return this;
    }
    return Behaviors.stopped();
  }

  /** Handles messages while the code after the script's loop runs, whose result the run awaits. */
  private Behavior<WorkerMessage> afterRun(WorkerMessage message) {
    switch (message instanceof WorkerMessage.Waiting ? inbox.poll() : message) {
      case WorkerMessage.TrainingFailed m -> {
        return onFailure(m);
      }
      case WorkerMessage.ScriptEnded _, WorkerMessage.Stop _ -> {
        return Behaviors.stopped();
      }
      case WorkerMessage.Arrived m -> m.update().discard();
      case WorkerMessage.Deliver m -> m.update().discard();
      case WorkerMessage.RoundDone m -> m.delta().close();
      case null, default -> {}
    }
    return this;
  }

  private Behavior<WorkerMessage> leave(WorkerExchange.Departure why) {
    leaving = exchange.beginLeaving(why);
    if (!leaving) {
      return quit();
    }
    if (encoder != null) {
      encoder.sendAll();
    }
    if (holdsBack()) {
      // Giving up an overlapped round would lose the steps that the trainer has kept.
      thread.endRounds(slot.registration(), Long.MAX_VALUE);
    } else {
      thread.giveUp("the worker is leaving");
    }
    return this;
  }

  /** Whether the worker needs another push to send all of the steps that the run has counted. */
  private boolean holdsBack() {
    return encoder != null && encoder.holdsBack();
  }

  private Behavior<WorkerMessage> quit() {
    deregister(null, null);
    return Behaviors.stopped();
  }

  private void deregister(@Nullable String failure, @Nullable ProcessEnd process) {
    PeerId self = slot.id();

    if (self != null) {
      progress.leaving();
      server.tell(new ServerMessage.Deregister(self.slot(), slot.incarnation(), failure, process));
    } else if (failure != null) {
      progress.failedEarly(failure, process != null && process != ProcessEnd.REPLACED);
    }
  }

  private Behavior<WorkerMessage> onPostStop() {
    if (leaving) {
      deregister(null, null); // The node stopped waiting for the last answer.
    }
    loops.close();
    progress.close();
    exchange.close();
    slot.close();
    for (WorkerMessage m : deferred) {
      if (m instanceof WorkerMessage.Deliver d) {
        d.update().discard();
      }
    }
    local.close();
    inbox.close();
    thread.end();
    return this;
  }

  /** Seconds since this worker started, without pauses. */
  private double now() {
    return clock.getAsDouble();
  }
}
