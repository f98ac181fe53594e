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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.control.Origin;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.PauseController;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.Lease;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.monitor.LineAdvice;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.score.Rewards;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.transport.UpdateSink;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;

/**
 * The central actor of a run, with or without a server. It hands each message to the part that it
 * concerns, and then starts the validations and checkpoints that are due. {@link RunMembers} admits
 * the workers, {@link RunEnding} ends the run, and the model comes from a {@link ModelSource}.
 *
 * <p>Runs as a cluster singleton. Its generation is claimed in the checkpoint folder, so that
 * writes of an earlier instance are refused.
 */
public final class RunActor extends AbstractBehavior<ServerMessage> {
  /**
   * What the actor needs.
   *
   * @param parts the run's parts, with the configuration that it started with
   * @param hosts the nodes that hold parts of the model; the actor starts and closes this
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
     * Which run the actor serves, and from which state.
     *
     * @param resume state to resume from, whose vectors the actor takes over; null for a new run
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
     * How the actor reports its end.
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

    long parameters() {
      return model().layout().length();
    }

    public RunMonitor monitor() {
      return log.monitor();
    }

    public LiveRun live() {
      return log.live();
    }

    /** The seconds on the run's clock. */
    public double now() {
      return log.clock().getAsDouble();
    }

    public StepBudget budget() {
      return parts.budget();
    }

    /** Sends a worker's script or scorer a model under that id, and takes over the lease. */
    void sendModel(
        RegisteredWorker to,
        long id,
        Lease parameters,
        ModelPurpose purpose,
        Consumer<String> failed) {
      Header header = new Header(start.run(), PeerId.SERVER, 0, id, start.generation(), id, 0);
      GlobalModel model =
          new GlobalModel(header, parameters, purpose.code(), new Outcome.Welcome(), null);
      port.send(to.endpoint(), TensorPort.evaluatorOf(to.id()), model, failed);
    }

    /** Fails the run if the actor's constructor throws. */
    void fail(RuntimeException e) {
      hosts.close();
      ending
          .result()
          .completeExceptionally(e instanceof UncheckedIOException io ? io.getCause() : e);
    }
  }

  /** The parts of the actor, for those that work with most of the others. */
  record Components(
      ActorContext<ServerMessage> context,
      Setup setup,
      LiveConfig config,
      ModelSource model,
      WorkerRegistry workers,
      PauseController pauses,
      StartGate gate,
      LinkMonitor links,
      SlowLines slowLines,
      WorkerRequests requests,
      @Nullable ScoringNodes scoring,
      ValidationScheduler validations,
      CheckpointScheduler checkpoints,
      ScriptEndings scripts) {}

  private final Setup setup;
  private final RunMonitor monitor;
  private final EventLog log;
  private final LiveConfig config;
  private final PauseController pauses;
  private final StartGate gate;
  private final WorkerRegistry workers;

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
  private final RunEnding ending;
  private final RunMembers members;
  private final RunCommands commands;
  private final WorkerTelemetry telemetry;
  private final RunWaits waits;
  private final UpdateSink sink;

  private @Nullable RuntimeException failure;

  public static Behavior<ServerMessage> create(Setup setup) {
    return Actors.withTimers((context, timers) -> {
      try {
        return new RunActor(context, timers, setup);
      } catch (RuntimeException e) {
        setup.fail(e);
        throw e;
      }
    });
  }

  private RunActor(
      ActorContext<ServerMessage> context, TimerScheduler<ServerMessage> timers, Setup setup) {
    super(context);
    context.setLoggerName(RunActor.class); // Its parts write to the same log.
    this.setup = setup;
    setup
        .hosts()
        .begin(context, setup.start().generation(), new HostEvents(setup, context.getSelf()));
    this.monitor = setup.monitor();
    this.log = setup.log();
    this.config = new LiveConfig(setup.config(), setup.start().origin(), log);
    PausableTimers<ServerMessage> pausable = new PausableTimers<>(timers, log.clock());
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

    this.nodes =
        new MemberMonitor(
            context,
            log,
            setup.config().network().cluster().quickDetection(),
            setup.hosts()::cameFrom);
    this.links =
        new LinkMonitor(
            monitor.machines(), log.live(), new LineProbes(setup.parameters()), System::nanoTime);
    this.unused = new UnusedWorkers(monitor);
    Consumer<String> linkNotes = text -> log.event(Metric.RunKind.NOTE, EventTopic.LINK.text(text));
    LineAdvice advice =
        new LineAdvice(
            setup.parameters(),
            !withoutServer,
            id -> Optional.ofNullable(workers.find(id)).filter(RegisteredWorker::guest).isPresent(),
            linkNotes);
    this.badPaths = new BadPaths(() -> workers.all().stream(), linkNotes);
    timers.startTimerWithFixedDelay(new ServerMessage.PingDue(), LinkMonitor.INTERVAL);
    ModelSource.Setup forSource =
        new ModelSource.Setup(context, timers, pausable, setup, workers, new ForSources());
    this.model =
        Extensions.first(ModelSource.Provider.class, other -> other.source(forSource))
            .orElseGet(() ->
                switch (setup.parts().exchange()) {
                  case DecentralizedExchange _ -> new MeanModel(forSource);
                  case CentralExchange _ -> new ServerDriver(forSource);
                });
    this.lines = new LineReview(model, links, workers, advice);
    this.slowLines = new SlowLines(setup.config(), setup.parameters(), model, links);
    DispatcherSelector forIo = DispatcherSelector.fromConfig("estafette-io-dispatcher");
    Executor io = context.getSystem().dispatchers().lookup(forIo);
    TensorPort port = setup.port();
    this.requests = new WorkerRequests(context, setup);
    this.scoring =
        setup.parts().nodesValidate()
            ? new ScoringNodes(context.getSelf(), setup, requests, slowLines)
            : null;
    Executor self = call -> context.getSelf().tell(new ServerMessage.ScorerCall(call));
    this.answers =
        setup
            .parts()
            .rewards()
            .map(r ->
                new WorkerAnswers(
                    r,
                    setup.model().spec().vocabulary(),
                    self,
                    (worker, why) -> members().setAside(worker, why)));
    this.validations =
        new ValidationScheduler(context, log, model, config, evaluator(io), slowLines);
    this.checkpoints = new CheckpointScheduler(context, timers, setup, model, config, io);
    this.loops =
        new ScriptLoops(
            monitor,
            model,
            setup.budget().tokensGiven(),
            this::warn,
            (worker, why) -> members().refuseScript(worker, why));
    this.length =
        new ScriptLength(setup.budget(), config, monitor, model, validations, loops, this::note);
    this.scripts =
        new ScriptEndings(
            context,
            setup,
            workers,
            model,
            validations,
            loops,
            worker -> members().excuse(worker),
            this::warn);
    this.claims = new GuestClaims(workers, scripts::leads, this::tokensThatEnd);
    monitor.follow(claims);

    if (model.loops().isPresent()) {
      monitor.follow(dividing);
    }
    this.sink = new UpdateSink(update -> context.getSelf().tell(arrival(update)));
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
    Components all =
        new Components(
            context,
            setup,
            config,
            model,
            workers,
            pauses,
            gate,
            links,
            slowLines,
            requests,
            scoring,
            validations,
            checkpoints,
            scripts);
    this.ending = new RunEnding(all, length);
    this.members = new RunMembers(all, nodes, answers, ending);
    this.commands = new RunCommands(all, loops, ending);
    this.telemetry = new WorkerTelemetry(setup, workers, nodes, answers);
    this.waits = new RunWaits(all);
    checkpoints.startInterval();
    setup.faults().serving(context.getSelf()::tell);
    runDueWork();
    context
        .getSystem()
        .receptionist()
        .tell(Receptionist.register(ServerMessage.KEY, context.getSelf()));
  }

  /**
   * Callbacks that are created before {@link #members} is assigned reach it through this method.
   */
  private RunMembers members() {
    return members;
  }

  private static ServerMessage arrival(Update update) {
    return update instanceof DirectShare share
        ? new ServerMessage.DirectArrived(share)
        : new ServerMessage.Deliver(update);
  }

  private ModelEvaluator evaluator(Executor io) {
    RunParts parts = setup.parts();
    if (scoring != null) {
      NodeScorer scorer = new NodeScorer(scoring, parts, scoring.servesData());
      return new Evaluator(validator(() -> scorer), scorer::runValidation);
    }
    return parts.engine().scores()
        ? new Evaluator(validator(parts.engine()::newScorer), io)
        : new WorkerEvaluator(setup, requests, workers, slowLines, io);
  }

  private Validator validator(Supplier<Scorer> scorers) {
    return Validator.of(setup.parts(), scorers, setup.checkpoints(), true, monitor.activity()::set);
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
      // The result must carry the failure, or only the log would say why the run ended.
      failure = e;
      if (Rewards.isFatal(e)) {
        // Only the run's own workers end. Those of other machines wait for the run to be resumed.
        workers.all().stream()
            .filter(w -> RegisteredWorker.startedByRun(w.key()))
            .forEach(w -> w.tell(new WorkerMessage.RunOver("a reward has failed")));
        return Behaviors.stopped(); // Akka would print the user's traceback once more.
      }
      throw e;
    }
  }

  private Behavior<ServerMessage> handle(ServerMessage message) {
    switch (message) {
      // These were in flight when a script's loop ended, and would make the worker join again.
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
      case ServerMessage.Register m -> members.register(m);
      case ServerMessage.DescribeRun m -> m.replyTo().tell(description());
      case ServerMessage.Command m -> commands.on(m);
      case ServerMessage.WorkerPaused m ->
          pauses.workerPaused(m, workers.find(PeerId.worker(m.slot())));
      case ServerMessage.PauseOverdue m -> pauses.overdue(m);
      case ServerMessage.Member m -> {
        nodes.on(m);
        model.on(m);
      }
      case ServerMessage.Gone m -> members.gone(m.worker(), m.incarnation(), null);
      case ServerMessage.Deregister m -> members.deregister(m);
      case ServerMessage.NodeFailed m -> members.failed(m);
      case ServerMessage.MachinesJoined m -> gate.machinesJoined();
      case ServerMessage.PingDue m -> {
        lines.review(setup.now(), ending.hasBegun() ? ExchangeTimes.NONE : model.exchangeTimes());
        model.tick();
        if (!ending.hasBegun()) {
          unused.update(setup.now(), workers.all(), model::whyUnused);
          waits.whileTraining();
          members.dismissOverdueGuests();
          dividing.due(loops::couldDivide).ifPresent(this::note);
        } else {
          waits.whileEnding(ending.validatesLast() && validations.inProgress());
        }
      }
      case ServerMessage.LinkReport m -> links.on(m);
      case ServerMessage.BadPath m -> badPaths.on(m);
      case ServerMessage.Died m -> {
        setup.hosts().died(m.key(), m.status());
        members.gone(workers.find(m.key()), MemberMonitor.Cause.died(m.status()));
      }
      case ServerMessage.Evaluated m -> requests.on(m);
      case ServerMessage.Sampled m -> answers.ifPresent(a -> a.on(m));
      case ServerMessage.ScorerCall m -> m.call().run();
      case ServerMessage.OfScripts m -> scripts.on(m);
      case ServerMessage.Telemetry m -> telemetry.on(m);
      case ServerMessage.Validated m -> validations.done(m);
      case ServerMessage.CheckpointDue m -> checkpoints.intervalOver();
      case ServerMessage.CheckpointDone m -> checkpoints.done(m);
      case ServerMessage.FaultReport m -> setup.faults().reported(m);
      case ServerMessage.FaultOccurred m -> monitor.fault(setup.now(), m.event());
      case ServerMessage.FreezeServer m -> setup.faults().freeze(m.seconds());
      case ServerMessage.CrashServer m -> setup.faults().crash();
      case ServerMessage.MailboxFailed m -> throw m.cause();
      case ServerMessage.StopRun m -> ending.stop(m.end());
      case ServerMessage.StopAfterRounds _ -> ending.awaitLastRounds();
      default -> model.on(message);
    }
    runDueWork();
    return ending.isOver() ? Behaviors.stopped() : this;
  }

  private void heardFrom(PeerId worker) {
    pauses.tell(workers.find(worker));
    ending.pushed(worker);
  }

  /** After each message: starts any work that has become due. */
  private void runDueWork() {
    ending.reviewLastRounds();
    if (!ending.hasBegun()) {
      gate.advance();
    }
    model.advance();
    setup.checkpoints().optimizerSnapshot().ifPresent(s -> s.serve(monitor.now().localSteps()));
    if (!ending.hasBegun()) {
      setup.faults().version(monitor.now().version());
      RegisteredWorker stopping =
          setup.budget().measuresTokens() && !model.isExchanging() ? scripts.stoppedBy() : null;
      if (!model.isExchanging()
          && (length.isReached() || model.finished() || scripts.completed())) {
        ending.end(RunEnd.FINISHED);
      } else if (stopping != null) {
        note("the script of " + stopping.id() + " has stopped the run");
        ending.end(RunEnd.FINISHED);
      } else if (!monitor.divergenceReason().isEmpty()) {
        ending.end(new RunEnd.Other(monitor.divergenceReason()));
      }
    }
    if (scoring != null) {
      scoring.advance();
    }
    if (!ending.hasBegun()) {
      scripts.advance();
      validateAndSave();
    } else {
      ending.conclude();
    }
  }

  private void note(String text) {
    log.event(Metric.RunKind.NOTE, EventTopic.ADVICE.text(text));
  }

  private void warn(String text) {
    log.event(Metric.RunKind.NOTE, EventTopic.WARNING.text(text));
  }

  private void validateAndSave() {
    boolean save = checkpoints.due() && model.atRest();
    boolean validate = validations.due();
    if (PortPlan.large(setup.parameters() * Float.BYTES)) {
      // Each keeps a version of the model in memory, so they begin together or take turns.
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

  private long tokensThatEnd() {
    return setup.budget().measuresTokens() && !loops.unlimited()
        ? config.now().tokens()
        : Long.MAX_VALUE;
  }

  /** What the run does for sources that send workers away, or go back to an earlier model. */
  private final class ForSources implements ModelSource.Run {
    @Override
    public void register(ServerMessage.Register registration) {
      members.register(registration);
    }

    @Override
    public void sendAway(RegisteredWorker worker, String why) {
      monitor.workers().expectBack(worker.id());
      members.gone(worker, new MemberMonitor.Cause(why, true));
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

  private Behavior<ServerMessage> onPostStop() {
    sink.close(); // It stays registered: updates may still arrive, and are discarded.
    if (!ending.isOver()) {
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
