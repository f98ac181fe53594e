package org.estafette.actor.server;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.control.Origin;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.PauseController;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.exchange.ModuleExchange;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.feature.regions.HierarchicalExchange;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.machine.ProcessUsage;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.monitor.LineAdvice;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.UnpushedSteps;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.score.Rewards;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.transport.UpdateSink;
import org.estafette.training.validation.RunJudge;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;

/**
 * The central actor of a run, with or without a server: registers workers, schedules validations
 * and checkpoints, answers commands, and ends the run. The model itself comes from a {@link
 * ModelSource}.
 *
 * <p>Runs as a cluster singleton. Its generation is claimed in the checkpoint folder, so that
 * writes of an earlier instance are refused.
 */
public final class RunActor extends AbstractBehavior<ServerMessage> {
  /**
   * What the actor needs.
   *
   * @param parts of the run, with the configuration that it started with
   * @param port for tensors
   * @param log the progress, status and clock of the run
   * @param checkpoints of the run
   * @param faults the fault injection of the run
   * @param hosts that hold parts of the model; the actor begins and closes this
   * @param servesData whether any node may read the run's data
   */
  public record Setup(
      Start start,
      RunParts parts,
      TensorPort port,
      EventLog log,
      StateCheckpoints checkpoints,
      FaultHooks faults,
      Ending ending,
      Hosts hosts,
      BooleanSupplier servesData) {
    /**
     * Which run the actor serves, and from where.
     *
     * @param run number of the run
     * @param resume state to resume from, whose vectors the actor takes over; null for a new run
     * @param origin name and folder of the run
     * @param generation claimed for this actor; writes and messages of earlier ones are refused
     * @param hasWorkers whether this node starts workers, which may register later than others
     */
    public record Start(
        long run,
        @Nullable ServerState resume,
        Origin origin,
        long generation,
        boolean hasWorkers) {}

    /**
     * How it hands over at its end.
     *
     * @param result completed when the run has ended and its last checkpoint is written
     * @param salvaging held while an actor that stops before the run has ended saves its state
     */
    public record Ending(CompletableFuture<RunResult> result, Object salvaging) {}

    RunConfig config() {
      return parts.config();
    }

    ConfiguredModel model() {
      return parts.model();
    }

    StepBudget budget() {
      return parts.budget();
    }

    /** Fails the run if the actor's constructor throws. */
    void fail(RuntimeException e) {
      hosts.close();
      ending
          .result()
          .completeExceptionally(e instanceof UncheckedIOException io ? io.getCause() : e);
    }
  }

  private final Setup setup;
  private final RunMonitor monitor;
  private final EventLog log;
  private final LiveConfig config;
  private final PauseController pauses;
  private final StartGate gate;
  private final WorkerRegistry workers;
  private final GuestKeys keys;
  private final MemberMonitor nodes;
  private final LinkMonitor links;
  private final BadPaths badPaths;
  private final UnusedWorkers unused;
  private final LineReview lines;
  private final SlowLines slowLines;
  private final ModelSource model;
  private final WorkerRequests requests;

  /** Null unless a node validates for this machine. */
  private final @Nullable ScoringNodes scoring;

  /** Empty unless the run learns from rewards. */
  private final Optional<WorkerAnswers> answers;

  private final ValidationScheduler validations;
  private final CheckpointScheduler checkpoints;
  private final ScriptLoops loops;
  private final ScriptLength length;
  private final ScriptEndings scripts;
  private final DivideAdvice dividing = new DivideAdvice();
  private final GuestClaims claims;
  private final GuestPatience patience;
  private final RunWaits waits;
  private final UpdateSink sink;

  /** Why the run ends; null until then. */
  private @Nullable RunEnd ending;

  /** What the verdict says about the length of the scripts' loops. */
  private List<Verdict.Finding> ofLength = List.of();

  private @Nullable LastRounds lastRounds;
  private boolean interrupted;
  private boolean validatedLast;
  private boolean savedLast;
  private boolean dismissed;
  private boolean over;
  private @Nullable RuntimeException failure;

  public static Behavior<ServerMessage> create(Setup setup) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          try {
            return new RunActor(context, timers, setup);
          } catch (RuntimeException e) {
            setup.fail(e);
            throw e;
          }
        }));
  }

  private RunActor(
      ActorContext<ServerMessage> context, TimerScheduler<ServerMessage> timers, Setup setup) {
    super(context);
    context.setLoggerName(RunActor.class); // Its parts write to the same log.
    this.setup = setup;
    setup
        .hosts()
        .begin(context, setup.start().generation(), new HostEvents(setup, context.getSelf()));
    this.monitor = setup.log().monitor();
    this.log = setup.log();
    this.config = new LiveConfig(setup.config(), setup.start().origin(), log);
    PausableTimers<ServerMessage> pausable = new PausableTimers<>(timers, setup.log().clock());
    this.pauses = new PauseController(timers, pausable, log);
    boolean withoutServer = setup.parts().exchange() instanceof DecentralizedExchange;
    ServerState resume = setup.start().resume();
    if (resume != null) {
      monitor.resume(
          resume.tokens(), resume.localSteps(), setup.budget().batches(resume), resume.version());
    }
    this.workers =
        new WorkerRegistry(
            resume == null ? List.of() : resume.workers(),
            // No other node takes over a run without a server: the checkpoint has all incarnations.
            withoutServer ? 1 : setup.start().generation());
    this.keys = new GuestKeys(workers, setup.config().workers().timeout());
    this.nodes =
        new MemberMonitor(
            context,
            log,
            setup.config().network().cluster().quickDetection(),
            setup.hosts()::cameFrom);
    this.links =
        new LinkMonitor(
            monitor.machines(),
            setup.log().live(),
            new LineProbes(setup.parts().model().layout().length()),
            System::nanoTime);
    this.unused = new UnusedWorkers(monitor);
    Consumer<String> linkNotes =
        text -> setup.log().event(Metric.RunKind.NOTE, EventTopic.LINK.text(text));
    LineAdvice advice =
        new LineAdvice(
            setup.parts().model().layout().length(),
            !withoutServer,
            id -> Optional.ofNullable(workers.find(id)).filter(RegisteredWorker::guest).isPresent(),
            linkNotes);
    this.badPaths = new BadPaths(() -> workers.all().stream(), linkNotes);
    timers.startTimerWithFixedDelay(new ServerMessage.PingDue(), LinkMonitor.INTERVAL);
    this.model =
        switch (setup.parts().exchange()) {
          case DecentralizedExchange _ ->
              new MeanModel(context, timers, pausable, setup, workers, new ForSources());
          case ModuleExchange paths when paths.servers() > 0 ->
              new ModuleDriver(context, timers, pausable, setup, paths, workers, new ForSources());
          case HierarchicalExchange regions ->
              new RegionDriver(
                  context, pausable, setup, regions.names(), workers, new ForSources());
          case CentralExchange _ -> new ServerDriver(context, pausable, setup, workers);
        };
    this.lines = new LineReview(model, links, workers, advice);
    this.slowLines = new SlowLines(setup.config(), setup.model().layout().length(), model, links);
    Executor io =
        context
            .getSystem()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("estafette-io-dispatcher"));
    TensorPort port = setup.port();
    Duration timeout = setup.config().workers().timeout();
    this.requests =
        new WorkerRequests(context, setup.start().run(), setup.start().generation(), port, timeout);
    this.scoring =
        setup.parts().nodesValidate()
            ? new ScoringNodes(
                context.getSelf(), requests, slowLines, log, setup.servesData().getAsBoolean())
            : null;
    Executor self = call -> context.getSelf().tell(new ServerMessage.ScorerCall(call));
    this.answers =
        setup
            .parts()
            .rewards()
            .map(
                r -> new WorkerAnswers(r, setup.model().spec().vocabulary(), self, this::setAside));
    this.validations =
        new ValidationScheduler(
            context, model, monitor, setup.log().clock(), config, evaluator(io), slowLines);
    this.checkpoints =
        new CheckpointScheduler(
            context, timers, setup.checkpoints(), model, monitor, log, config, io);
    ModelHandover handover =
        new ModelHandover(
            context, setup.start().run(), setup.start().generation(), port, model, timeout);
    this.loops =
        new ScriptLoops(
            monitor, model, setup.budget().tokensGiven(), this::warn, this::refuseScript);
    this.length =
        new ScriptLength(setup.budget(), config, monitor, model, validations, loops, this::note);
    this.scripts =
        new ScriptEndings(
            context,
            setup.config().workers(),
            setup.budget().measuresTokens(),
            setup.parts().engine().runsPrograms(),
            handover,
            workers,
            model,
            validations,
            loops,
            this::excuse,
            this::warn);
    this.claims = new GuestClaims(workers, scripts::leads, this::tokensThatEnd);
    monitor.follow(claims);
    this.patience = new GuestPatience(timeout, Float.BYTES * setup.model().layout().length());
    if (model.loops().isPresent()) {
      monitor.follow(dividing);
    }
    this.sink =
        new UpdateSink(u ->
            context
                .getSelf()
                .tell(
                    u instanceof DirectShare share
                        ? new ServerMessage.DirectArrived(share)
                        : new ServerMessage.Deliver(u)));
    port.register(PeerId.SERVER, sink);
    if (model instanceof ServerDriver) {
      port.register(TensorPort.directOf(PeerId.SERVER), sink);
    }
    validations.startWithUntrained(
        scoring == null ? CompletableFuture.completedFuture(true) : scoring.begun());
    model.start();
    this.gate =
        new StartGate(
            pauses,
            workers,
            model,
            monitor.gaps(),
            setup.config().workers().awaitNodes(),
            setup.config().network().gateway().awaitsMachines());
    this.waits =
        new RunWaits(
            new RunWaits.Parts(workers, model, pauses, gate, scripts, requests, checkpoints),
            log,
            setup.config().network().gateway().machines(),
            System::nanoTime);
    checkpoints.startInterval();
    setup.faults().serving(context.getSelf()::tell);
    runDueWork();
    context
        .getSystem()
        .receptionist()
        .tell(Receptionist.register(ServerMessage.KEY, context.getSelf()));
  }

  private ModelEvaluator evaluator(Executor io) {
    RunParts parts = setup.parts();
    if (scoring != null) {
      NodeScorer scorer = new NodeScorer(scoring, parts, scoring.servesData());
      return new Evaluator(
          Validator.of(parts, () -> scorer, setup.checkpoints(), true, monitor.activity()::set),
          scorer::runValidation);
    }
    return parts.engine().scores()
        ? new Evaluator(
            Validator.of(
                parts,
                parts.engine()::newScorer,
                setup.checkpoints(),
                true,
                monitor.activity()::set),
            io)
        : new WorkerEvaluator(
            requests, workers, setup.checkpoints(), parts, slowLines, setup.log().clock(), io);
  }

  @Override
  public Receive<ServerMessage> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(PostStop.class, s -> onPostStop())
        .build();
  }

  private Behavior<ServerMessage> on(ServerMessage message) {
    try {
      return handle(claims.bound(message));
    } catch (RuntimeException e) {
      // Otherwise only the log would say why the run ends.
      failure = e;
      if (Rewards.isFatal(e)) {
        // Other machines wait for the resume.
        workers.all().stream()
            .filter(w -> RegisteredWorker.startedByRun(w.key()))
            .forEach(w -> w.actor().tell(new WorkerMessage.RunOver("a reward has failed")));
        return Behaviors.stopped(); // Akka would print the user's traceback once more.
      }
      throw e;
    }
  }

  private Behavior<ServerMessage> handle(ServerMessage message) {
    switch (message) {
      // These were on their way when a script's loop ended, and would make the worker join again.
      case ServerMessage.Deliver m when workers.isExcused(m.update().header().sender()) ->
          m.update().discard();
      case ServerMessage.PullRequest m when workers.isExcused(new PeerId(m.slot())) -> {}
      case ServerMessage.Deliver m -> {
        heardFrom(m.update().header().sender());
        model.on(m);
      }
      case ServerMessage.Mixed m -> {
        heardFrom(PeerId.worker(m.slot()));
        model.on(m);
      }
      case ServerMessage.PullRequest m -> {
        model.on(m);
        gate.ready(new PeerId(m.slot()), m.incarnation());
      }
      case ServerMessage.Register m -> register(m);
      case ServerMessage.DescribeRun m -> m.replyTo().tell(description());
      case ServerMessage.Command m -> command(m);
      case ServerMessage.WorkerPaused m ->
          pauses.workerPaused(m, workers.find(PeerId.worker(m.slot())));
      case ServerMessage.PauseOverdue m -> pauses.overdue(m);
      case ServerMessage.Member m -> {
        nodes.on(m);
        model.on(m);
      }
      case ServerMessage.Gone m -> gone(m.worker(), m.incarnation(), null);
      case ServerMessage.Deregister m -> deregister(m);
      case ServerMessage.NodeFailed m -> {
        nodes.on(m);
        monitor.failedToJoin(m.host(), m.reason());
        if (m.forGood() && runsScripts()) {
          scripts.failed(m.key(), m.key(), m.reason(), true);
        }
      }
      case ServerMessage.MachinesJoined m -> gate.machinesJoined();
      case ServerMessage.PingDue m -> {
        reviewLines();
        model.tick();
        if (ending == null) {
          unused.update(setup.log().clock().getAsDouble(), workers.all(), model::whyUnused);
          waits.whileTraining();
          dismissOverdueGuests();
          dividing.due(loops::couldDivide).ifPresent(this::note);
        } else {
          waits.whileEnding(validatesLast() && validations.inProgress());
        }
      }
      case ServerMessage.LinkReport m -> links.on(m);
      case ServerMessage.BadPath m -> badPaths.on(m);
      case ServerMessage.Died m -> {
        setup.hosts().died(m.key(), m.status());
        gone(workers.find(m.key()), MemberMonitor.Cause.died(m.status()));
      }
      case ServerMessage.Evaluated m -> requests.on(m);
      case ServerMessage.Sampled m -> answers.ifPresent(a -> a.on(m));
      case ServerMessage.ScorerCall m -> m.call().run();
      case ServerMessage.OfScripts m -> scripts.on(m);
      case ServerMessage.Telemetry m -> telemetry(m);
      case ServerMessage.Validated m -> validations.done(m);
      case ServerMessage.CheckpointDue m -> checkpoints.intervalOver();
      case ServerMessage.CheckpointDone m -> checkpoints.done(m);
      case ServerMessage.FaultReport m -> setup.faults().reported(m);
      case ServerMessage.FaultOccurred m ->
          monitor.fault(setup.log().clock().getAsDouble(), m.event());
      case ServerMessage.FreezeServer m -> setup.faults().freeze(m.seconds());
      case ServerMessage.CrashServer m -> setup.faults().crash();
      case ServerMessage.MailboxFailed m -> throw m.cause();
      case ServerMessage.StopRun m -> stop(m.end());
      case ServerMessage.StopAfterRounds _ -> awaitLastRounds();
      default -> model.on(message);
    }
    runDueWork();
    return over ? Behaviors.stopped() : this;
  }

  private void heardFrom(PeerId worker) {
    pauses.tell(workers.find(worker));
    if (lastRounds != null) {
      lastRounds.pushed(worker);
    }
  }

  /** After each message: starts any work that has become due. */
  private void runDueWork() {
    if (lastRounds != null && lastRounds.areIn(workers) && !model.isExchanging()) {
      stop(RunEnd.INTERRUPTED);
    }
    if (ending == null) {
      gate.advance();
    }
    model.advance();
    setup.checkpoints().optimizerSnapshot().ifPresent(s -> s.serve(monitor.now().localSteps()));
    if (ending == null) {
      setup.faults().version(monitor.now().version());
      RegisteredWorker stopping =
          setup.budget().measuresTokens() && !model.isExchanging() ? scripts.stoppedBy() : null;
      if (!model.isExchanging()
          && (length.isReached() || model.finished() || scripts.completed())) {
        end(RunEnd.FINISHED);
      } else if (stopping != null) {
        note("the script of " + stopping.id() + " has stopped the run");
        end(RunEnd.FINISHED);
      } else if (!monitor.divergenceReason().isEmpty()) {
        end(new RunEnd.Other(monitor.divergenceReason()));
      }
    }
    if (scoring != null) {
      scoring.advance();
    }
    if (ending == null) {
      scripts.advance();
      validateAndSave();
    } else {
      conclude(ending);
    }
  }

  private void note(String text) {
    log.event(Metric.RunKind.NOTE, EventTopic.ADVICE.text(text));
  }

  private void warn(String text) {
    log.event(Metric.RunKind.NOTE, EventTopic.WARNING.text(text));
  }

  private boolean runsScripts() {
    return setup.parts().plan().engine() == EngineKind.SCRIPT;
  }

  private void validateAndSave() {
    boolean save = checkpoints.due() && model.atRest();
    boolean validate = validations.due();
    if (PortPlan.large(setup.model().layout().length() * Float.BYTES)) {
      // Each holds on to a version, so they begin together or take turns.
      save &=
          !validations.inProgress()
              || checkpoints.urgent()
              || (scoring != null && scoring.awaitsNode());
      validate &= !checkpoints.inProgress() && (save || !checkpoints.due());
    }
    ServerState state = save || validate ? model.current(save) : null;
    if (state != null && save) {
      checkpoints.write(state);
    }
    if (state != null && validate) {
      validations.start(state, false);
    }
  }

  // Workers.

  private void register(ServerMessage.Register m) {
    if (ending != null) {
      // A script that begins its next epoch just now must stay for the final model.
      if (dismissed
          || workers.wantingModel().stream().noneMatch(w -> w.actor().equals(m.worker()))) {
        m.worker().tell(new WorkerMessage.RunOver(ending.reason()));
      }
      return;
    }
    if (workers.wasReplaced(m.worker())
        || !keys.admits(m, setup.log().clock().getAsDouble())
        || !model.admits(m)) {
      return;
    }
    CrashInjection.reached(CrashInjection.HELLO);
    m.worker().tell(new WorkerMessage.RunNamed(setup.start().origin().name()));
    RegisteredWorker known = workers.find(m.worker());
    if (known != null) {
      scripts.welcome(known);
      model.welcome(known); // The reply was lost, or is still in flight.
      pauses.tell(known);
      return;
    }
    gone(workers.replace(m.key()), MemberMonitor.Cause.REPLACED);
    RegisteredWorker worker = workers.register(m.key(), model.slot(m), m.worker(), m.endpoint());
    keys.registered(worker, m.facts());
    if (m.wantsModel()) {
      workers.promiseModel(worker);
    }
    getContext().unwatch(m.worker()); // It may have waited as an earlier incarnation.
    getContext().watchWith(m.worker(), new ServerMessage.Gone(worker.id(), worker.incarnation()));
    setup.faults().joined(worker);
    String key = PlainText.line(worker.key(), PlainText.REASON);
    setup
        .log()
        .live()
        .registered(worker.id().toString(), key, nodes.node(worker), worker.incarnation());
    monitor.machines().registered(worker.id(), nodes.registered(worker, m.facts()));
    boolean ownData = m.facts().ownData();
    model.ownData(worker.id(), ownData);
    reviewExtraSteps();
    model.dividesSteps(worker.id(), m.facts().dividesSteps());
    answers.ifPresent(a -> a.joined(worker, ownData));
    scripts.welcome(worker);
    model.welcome(worker);
    pauses.tell(worker);
    model.joined(worker);
    if (setup.config().withoutServer()) {
      gate.ready(worker.id(), worker.incarnation()); // Its neighbours will wait for it.
    }
    links.joined(worker);
    if (scoring != null) {
      scoring.joined(worker, m.facts());
    }
  }

  private void reviewLines() {
    ExchangeTimes times = ending == null ? model.exchangeTimes() : ExchangeTimes.NONE;
    lines.review(setup.log().clock().getAsDouble(), times);
  }

  private void deregister(ServerMessage.Deregister m) {
    PeerId id = PeerId.worker(m.slot());
    boolean complete =
        workers.present().stream()
            .anyMatch(w -> w.id().equals(id) && (w.guest() || setup.hosts().isChain(w.key())));
    RegisteredWorker worker = workers.findPresent(m.slot(), m.incarnation());
    if (worker != null && m.failure() != null && m.process() != null && runsScripts()) {
      scripts.failed(worker, m.failure(), m.process());
    }
    gone(id, m.incarnation(), MemberMonitor.Cause.reported(m, complete || m.process() != null));
  }

  private void gone(@Nullable RegisteredWorker worker, MemberMonitor.Cause cause) {
    if (worker != null) {
      gone(worker.id(), worker.incarnation(), cause);
    }
  }

  /**
   * Removes a worker, unless a later incarnation has its slot.
   *
   * @param reported why it is gone; null if nobody has reported that
   */
  private void gone(PeerId id, int incarnation, MemberMonitor.@Nullable Cause reported) {
    RegisteredWorker worker = workers.findPresent(id.slot(), incarnation);
    if (worker == null) {
      return;
    }
    if (dismissed) {
      scripts.gone(worker, reported == null || reported.orderly());
      return;
    }
    MemberMonitor.Cause cause = reported == null ? nodes.cause(worker) : reported;
    boolean trained = workers.remove(id, incarnation) != null;
    scripts.gone(worker, cause.orderly());
    links.left(worker);
    if (workers.present().stream().noneMatch(w -> w.endpoint().equals(worker.endpoint()))) {
      setup.port().forget(worker.endpoint());
    }
    if (ending == null) {
      getContext().getLog().info("{} (incarnation {}) is gone: {}", id, incarnation, cause.text());
    }
    if (trained) {
      leftRounds(worker, cause);
    }
    if (scoring != null) {
      scoring.left(worker);
    }
    requests.left(worker);
  }

  /** Quarantines a worker for its answers, or dismisses it if the run has no quarantine for it. */
  private void setAside(RegisteredWorker worker, String why) {
    if (ending == null && workers.trains(worker) && !model.quarantine(worker.id(), why)) {
      dismiss(worker, "for its answers: " + why);
    }
  }

  private void dismiss(RegisteredWorker worker, String why) {
    String reason = "dismissed " + why;
    worker.actor().tell(new WorkerMessage.RunOver("this worker was " + reason));
    workers.bar(worker);
    answers.ifPresent(a -> a.forget(worker));
    gone(worker, new MemberMonitor.Cause(reason, false));
  }

  /** It is dismissed with a later message, because the scripts' parts must not be called back. */
  private void refuseScript(PeerId id, String why) {
    for (RegisteredWorker worker : workers.present()) {
      if (worker.id().equals(id)) {
        worker.actor().tell(new WorkerMessage.RunOver("this worker was refused: " + why));
        workers.bar(worker);
        getContext()
            .getSelf()
            .tell(
                new ServerMessage.Deregister(
                    id.slot(), worker.incarnation(), why, ServerMessage.ProcessEnd.REFUSED));
      }
    }
  }

  private void dismissOverdueGuests() {
    List<PeerId> ids = pauses.paused() ? gate.unready() : model.busy();
    List<RegisteredWorker> between = pauses.paused() ? List.of() : scripts.betweenLoops();
    List<RegisteredWorker> present = workers.present();
    List<RegisteredWorker> awaited =
        present.stream().filter(w -> ids.contains(w.id()) || between.contains(w)).toList();
    boolean othersWait =
        workers.waiting().hasEnded()
            || present.stream()
                .anyMatch(w -> awaited.stream().noneMatch(a -> a.endpoint().equals(w.endpoint())));
    double now = System.nanoTime() / 1e9; // The run's clock stands still while it awaits nodes.
    for (RegisteredWorker guest :
        patience.overdue(now, monitor.now().localSteps(), awaited, othersWait)) {
      dismiss(
          guest,
          "because the run has waited too long for it; a longer workers.timeout gives it more"
              + " time");
    }
  }

  private long tokensThatEnd() {
    return setup.budget().measuresTokens() && !loops.unlimited()
        ? config.now().tokens()
        : Long.MAX_VALUE;
  }

  /** Takes a worker whose script is out of data out of the rounds. */
  private void excuse(RegisteredWorker worker) {
    slowLines.roundsEnd(worker);
    workers.remove(worker.id(), worker.incarnation());
    monitor.workers().expectBack(worker.id());
    leftRounds(worker, new MemberMonitor.Cause("its script is out of data", true));
  }

  private void leftRounds(RegisteredWorker worker, MemberMonitor.Cause cause) {
    monitor.workers().departs(worker.id(), cause.text(), cause.orderly());
    pauses.gone(worker.id());
    setup.faults().left(worker.id(), worker.incarnation());
    reviewExtraSteps();
    model.left(worker, cause.orderly());
  }

  /**
   * A run by epochs takes each of its samples, so steps on other data do not count. If it has
   * nobody for its samples, they must count, or it would never end.
   */
  private void reviewExtraSteps() {
    boolean extra =
        setup.budget().byEpochs()
            && (setup.start().hasWorkers()
                || workers.all().stream().anyMatch(w -> !monitor.machines().hasOwnData(w.id())));
    model.extraSteps(extra);
    monitor.work().extraSteps(extra);
  }

  /** What the run does for sources that send workers away, or go back to an earlier model. */
  private final class ForSources implements ModuleDriver.Run {
    @Override
    public void register(ServerMessage.Register registration) {
      RunActor.this.register(registration);
    }

    @Override
    public void sendAway(RegisteredWorker worker, String why) {
      monitor.workers().expectBack(worker.id());
      gone(worker, new MemberMonitor.Cause(why, true));
    }

    @Override
    public boolean saving() {
      return checkpoints.inProgress();
    }

    @Override
    public void save(CompletableFuture<Reply> reply) {
      checkpoints.request(reply);
    }

    @Override
    public void wentBack() {
      validations.startInterval();
    }
  }

  private void telemetry(ServerMessage.Telemetry m) {
    RegisteredWorker worker = workers.find(PeerId.worker(m.slot()));
    if (worker != null && worker.incarnation() == m.incarnation()) {
      String node = nodes.node(worker);
      monitor.trained(worker.id(), node, m.learningRate(), m.gradientNorm());
      double at = setup.log().clock().getAsDouble();
      Optional<Map<String, Double>> judged = answers.flatMap(WorkerAnswers::figures);
      if (judged.isPresent()) {
        // For all, or a slow worker's copy would hold their mean back.
        workers.all().forEach(each -> monitor.figures(at, each.id(), judged.get()));
      } else if (!m.figures().isEmpty()) {
        monitor.figures(at, worker.id(), m.figures());
      }
      ProcessUsage.Reading own = setup.parts().usage().now();
      monitor.resourceUsage(nodes.self(), own.memoryBytes(), own.processors(), own.gpus());
      monitor.resourceUsage(node, m.memoryBytes(), m.processors(), m.gpus());
      ServerMessage.OpenRound open = m.open();
      if (open != null) {
        monitor.stepped(
            worker.id(),
            open.round(),
            new UnpushedSteps(
                open.steps(),
                open.tokens(),
                open.meanLoss(),
                at,
                open.counted(),
                (double) open.steps()));
      }
    }
  }

  private RunDescription description() {
    return RunDescription.of(
        setup.start().run(),
        setup.checkpoints().firstRun(),
        // The initial configuration, so that late joiners use the same learning-rate schedule.
        setup.parts(),
        setup.port().endpoint(),
        setup.port().keys(),
        getContext().getSystem());
  }

  // Commands.

  private void command(ServerMessage.Command command) {
    if (ending != null) {
      String detail = "the run is ending: " + ending.reason();
      boolean stop = command instanceof ServerMessage.StopNow;
      command.reply().complete(stop ? new Reply.Done(detail) : new Reply.Conflict(detail));
      return;
    }
    switch (command) {
      case ServerMessage.Pause m -> pauses.pause(m, workers.all());
      case ServerMessage.Resume m -> pauses.resume(m, workers.all());
      case ServerMessage.CheckpointNow m -> checkpoint(m);
      case ServerMessage.StopNow m -> {
        m.reply().complete(new Reply.Done("stopping after a final checkpoint"));
        end(new RunEnd.Stopped(m.by()));
      }
      case ServerMessage.ReleaseWorker m -> m.reply().complete(model.release(m));
      case ServerMessage.Change m ->
          m.reply().complete(config.change(m, model.tokens(), this::changed));
    }
  }

  private void checkpoint(ServerMessage.CheckpointNow m) {
    if (!model.absence().isEmpty()) {
      m.reply().complete(new Reply.Conflict(model.absence()));
    } else if (monitor.now().version() == 0) {
      m.reply().complete(new Reply.Conflict("nothing to save yet: the model has not been updated"));
    } else if (pauses.paused() && !model.atRest()) {
      m.reply()
          .complete(
              new Reply.Conflict(
                  "the run is paused within a round, and checkpoints are written only between"
                      + " rounds; resume first"));
    } else {
      checkpoints.request(m.reply());
    }
  }

  private void changed(LiveConfig.Intervals changed) {
    if (changed.checkpoints()) {
      checkpoints.startInterval();
    }
    if (changed.validations()) {
      validations.startInterval();
    }
    setup.checkpoints().keep(config.now().output().checkpoint().keep());
    setup.checkpoints().store().keepOlder(config.now().output().checkpoint().older());
    long tokens = config.now().tokens();
    if (changed.tokens()) {
      loops.limit();
      setup.budget().endedByScripts(false);
      monitor.budget(tokens);
      model.budget(tokens);
    }
  }

  // Shutdown.

  /** Without a server, the model names only those that hold up the others. */
  private List<PeerId> busy() {
    return setup.config().withoutServer() && !model.busy().isEmpty()
        ? workers.all().stream()
            .map(RegisteredWorker::id)
            .filter(id -> model.whyUnused(id).isEmpty())
            .toList()
        : model.busy();
  }

  private void awaitLastRounds() {
    lastRounds = new LastRounds(ending != null || pauses.paused() ? List.of() : busy());
    getContext()
        .scheduleOnce(
            setup.config().network().cluster().leaveWithin(),
            getContext().getSelf(),
            new ServerMessage.StopRun(RunEnd.INTERRUPTED));
  }

  /** Someone who interrupts a run does not want to wait for its last validation either. */
  private void stop(RunEnd end) {
    if (end instanceof RunEnd.Interrupted && !interrupted) {
      interrupted = true;
      log.event(Metric.RunKind.NOTE, EventTopic.INTERRUPTED.text(whatAnInterruptDoes()));
    }
    end(end);
  }

  private String whatAnInterruptDoes() {
    if (!model.absence().isEmpty()) {
      return "there is nothing new to save";
    }
    if (ending instanceof RunEnd.Finished && (!validatedLast || validations.inProgress())) {
      return "saving the final model without its last validation";
    }
    UnpushedSteps lost = monitor.now().unpushed();
    if (lost == null) {
      return "saving a checkpoint";
    }
    return "saving a checkpoint, without the "
        + (lost.steps() == 1 ? "step" : lost.steps() + " steps")
        + " of unfinished rounds";
  }

  private void end(RunEnd end) {
    if (ending != null) {
      return;
    }
    ending = end;
    if (end instanceof RunEnd.Finished) {
      ofLength = length.finish(scripts.stoppedBy());
    }
    pauses.over();
    setup.faults().ending();
    log.stopping(end);
    links.pingAll(); // For the summary; the answers come while the last checkpoint is written.
    if (scoring != null && end instanceof RunEnd.Finished) {
      scoring.finished();
    }
    workers.all().forEach(slowLines::roundsEnd);
    model.end(end);
  }

  private boolean validatesLast() {
    return ending instanceof RunEnd.Finished && !interrupted;
  }

  /** Saves the final model, validates it if the budget is used up, and completes the result. */
  private void conclude(RunEnd end) {
    if (over || !model.ended()) {
      return;
    }
    ServerState last = model.last();
    monitor.endSteps(setup.log().clock().getAsDouble());
    // First, because a validation may take long, or hang with the machine that computes it.
    if (!checkpoints.inProgress() && !savedLast && last != null) {
      savedLast = true;
      monitor.gaps().saved(last.localSteps());
      checkpoints.write(last);
    }
    if (validatesLast()) {
      if (!validations.inProgress() && !validatedLast && last != null) {
        validatedLast = true;
        if (scoring != null) {
          scoring.beginLast(workers);
        }
        validations.start(last, true);
      }
      if (validations.inProgress()) {
        return;
      }
    }

    if (!dismissed && !checkpoints.inProgress() && scripts.conclude(last)) {
      dismissed = true;
      scripts.awaitExits();
      workers.dismissAll(end.reason());
      setup.hosts().end(end.reason());
    }
    if (dismissed && (scripts.haveExited() || !validatesLast())) {
      over = true;
      monitor.end();
      monitor
          .scripts()
          .judged(Stream.concat(ofLength.stream(), scripts.findings().stream()).toList());
      RunResult result = checkpoints.result(end);
      log.live()
          .judged(
              RunJudge.judge(
                  setup.parts(), monitor, end.whyStopped(), result.checkpoint() != null));
      setup.log().live().ended(end.reason());
      setup.ending().result().complete(result);
    }
  }

  private Behavior<ServerMessage> onPostStop() {
    sink.close(); // It stays registered: updates may still arrive, and are discarded.
    if (!over) {
      synchronized (setup.ending().salvaging()) {
        checkpoints.salvage();
      }
    }
    setup.hosts().close();
    model.close();
    requests.close();
    answers.ifPresent(WorkerAnswers::close);
    if (scoring != null) {
      scoring.close(); // First, because the validation's thread is waited for.
    }
    validations.close();
    scripts.close();
    DownedNode.ended(
        setup.ending().result(),
        failure != null
            ? failure
            : new IllegalStateException("the run's actor ended before the run did"),
        getContext().getSystem());
    return this;
  }
}
