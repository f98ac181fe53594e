package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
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
import java.util.function.Consumer;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.process.ProcessFailure;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.run.PausableClock;
import org.estafette.actor.run.ProcessUsage;
import org.estafette.actor.transport.TensorPort;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the worker actors: they register with the run's actor, drive a participant, and run
 * its local steps on a separate thread.
 */
abstract class TrainingActor extends AbstractBehavior<WorkerMessage> {
  /** Minimum seconds between telemetry reports; rounds of small models take milliseconds. */
  private static final double TELEMETRY_EVERY = 1;

  private static final String PAUSE_REPORT = "pause-report";
  private static final Duration PAUSE_REPORT_INTERVAL = Duration.ofSeconds(3);

  private final TimerScheduler<WorkerMessage> timers;
  private final TrainingThread thread;
  private final WorkerFaults faults;
  private final WorkerInbox inbox = new WorkerInbox();
  private final Effects effects = new TrainingEffects();
  private final PausableClock clock = new PausableClock(0);
  private final PausableTimers<WorkerMessage> pausable;
  private final StagedVectors staged;
  private final Consumer<Update> evaluations = this::forProcess;
  private final ErrorFeedbackFile errors;

  /**
   * Messages that arrived while a fault froze this worker. Not a {@code StashBuffer}, which sends
   * the rest to dead letters, leases included, if the actor stops while unstashing.
   */
  private final Deque<WorkerMessage> deferred = new ArrayDeque<>();

  /** Number of the latest pause. */
  private long pause;

  private boolean leaving;
  private boolean modelPromised;
  private boolean telemetry;
  private double telemetryDue;

  /** Whether a round has been started whose answer has not arrived yet. */
  protected boolean roundUnderWay;

  protected final ServerRegistration server;
  protected final WorkerSetup setup;

  /** Encodes the pushes of all its incarnations; null if they are not encoded. */
  protected final @Nullable PushEncoder encoder;

  /** The worker's slot; null before it is registered. */
  protected @Nullable PeerId self;

  /** The incarnation that it was given with the slot. */
  protected int incarnation;

  /**
   * Counts this actor's registrations. Incarnations are not always unique: a server of the first
   * release that took over without a checkpoint may assign the same one again.
   */
  protected int registration;

  TrainingActor(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      WorkerSetup setup) {
    super(context);
    context.setLoggerName(TrainingActor.class); // Its helpers use the same name.
    this.timers = timers;
    this.pausable = new PausableTimers<>(timers, clock);
    this.setup = setup;
    this.staged = new StagedVectors(setup.port()::lease);
    this.faults = new WorkerFaults(setup.port().activeFaults(), setup.port()::killDriver);
    this.errors = new ErrorFeedbackFile(setup.run(), setup.key());
    this.encoder = setup.factory().newEncoder(errors);
    this.thread =
        new TrainingThread(
            "estafette-" + setup.key(),
            () -> setup.trainers().newLocalTrainer(setup.index(), encoder),
            setup.port()::lease,
            faults,
            inbox(context.getSelf()));
    setup.threads().start(thread);
    this.server = new ServerRegistration(context, timers, setup);
  }

  /** Returns a consumer that delivers messages that own vectors. */
  protected final Consumer<WorkerMessage> inbox(ActorRef<WorkerMessage> me) {
    return message -> {
      inbox.add(message);
      me.tell(new WorkerMessage.Waiting());
    };
  }

  /**
   * Called when the worker is assigned its slot. Its speed depends on the slot, not on start order.
   */
  protected final void slot(PeerId id) {
    stopEvaluating();
    self = id;
    faults.self(id);
    thread.speed(setup.config().workers().speed(id.slot()));
    if (setup.trainers().trainsInProcesses()) {
      setup.port().register(TensorPort.evaluatorOf(id), evaluations);
    }
  }

  private void stopEvaluating() {
    if (self != null) {
      setup.port().unregister(TensorPort.evaluatorOf(self), evaluations);
    }
  }

  /** Receives a model for the training process; called on the channel's thread. */
  private void forProcess(Update update) {
    if (!(update instanceof GlobalModel model)) {
      update.discard();
      return;
    }
    long id = model.header().version();
    switch (ModelPurpose.of(model.answers())) {
      case EVALUATE -> thread.evaluate(id, model.parameters());
      case RELEASE -> thread.release(id, model.parameters());
      case FINAL -> thread.finishWith(id, model.parameters());
    }
  }

  /** Registers as a new incarnation, after the run has stopped counting on this one. */
  protected void registerAgain() {
    server.register();
  }

  /** The participant; null before the worker is registered. */
  protected abstract @Nullable Participant participant();

  /** Sends a message of the participant to its receiver. */
  protected abstract void send(PeerId to, Message message);

  /** Called with each decision of the participant. */
  protected abstract void decided(Decision decision);

  /** Converts the participant's order to the run's own positions in data and schedule. */
  protected TrainOrder order(TrainOrder order) {
    return order;
  }

  /** Handles the messages that are specific to this kind of worker. */
  protected abstract void onOther(WorkerMessage message);

  /** Releases everything that the subclass holds, when the actor stops. */
  protected abstract void release();

  @Override
  public final Receive<WorkerMessage> createReceive() {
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
    switch (message) {
      case WorkerMessage.Waiting m -> {
        return onWaiting();
      }
      case WorkerMessage.RunOver m -> {
        return onRunOver(m.reason());
      }
      case WorkerMessage.Stop m -> {
        return onStop();
      }
      case WorkerMessage.Servers m -> server.onServers(m);
      case WorkerMessage.TimerDue m -> onTimer(m.timer());
      case WorkerMessage.Pause m -> onPause(m);
      case WorkerMessage.Resume m -> onResume(m);
      case WorkerMessage.InjectFault m -> faults.on(m, timers::startSingleTimer);
      case WorkerMessage.FaultOver m -> onFaultOver(m);
      case WorkerMessage.Kill m -> onKill(m);
      case WorkerMessage.Unfreeze m -> {}
      case WorkerMessage.ModelPromised m -> modelPromised = true;
      default -> onOther(message);
    }
    return this;
  }

  private Behavior<WorkerMessage> onWaiting() {
    switch (inbox.poll()) {
      case WorkerMessage.Ready m -> server.ready(thread.wantsModel());
      case WorkerMessage.OutOfData m -> {
        if (leaving || !modelPromised || self == null) {
          deregister(null);
          return Behaviors.stopped();
        }
        roundUnderWay = false;
        server.tell(new ServerMessage.OutOfData(self.slot(), incarnation, m.epochs()));
      }
      case WorkerMessage.MoreData m -> registerAgain();
      case WorkerMessage.ModelReceived m -> {
        if (self != null) {
          server.tell(new ServerMessage.ModelReceived(m.id(), self.slot()));
        }
      }
      case WorkerMessage.Arrived m -> {
        if (leaving) {
          m.update().discard(); // The last push has been answered.
          deregister(null);
          return Behaviors.stopped();
        }
        if (m.update() instanceof GlobalModel model && model.assignment() == null) {
          roundUnderWay = false; // Answered, but no new round was assigned.
        }
        event(new Event.Received(m.update(), now()));
      }
      case WorkerMessage.RoundDone m -> {
        if (participant() == null || m.registration() != registration) {
          m.delta().close();
        } else {
          trained(m.delta().vector());
          event(
              new Event.RoundTrained(
                  m.round(), m.result(), m.seconds(), m.delta(), m.goesOn(), now()));
          tellTelemetry(m.result());
        }
      }
      case WorkerMessage.RoundDropped m -> dropped(m);
      case WorkerMessage.Evaluated m -> evaluated(m);
      case WorkerMessage.Paused m -> reportPaused(m.pause());
      // Fails this actor, so that its node does not mistake this for the end of the run.
      case WorkerMessage.TrainingFailed m -> {
        ProcessFailure process = ProcessFailure.in(m.cause());
        if (process != null && process.orderly()) {
          deregister(null);
          return Behaviors.stopped();
        }
        deregister(m.what().lines().findFirst().orElse("")); // The others see a single line.
        throw new IllegalStateException(setup.key() + " cannot train: " + m.what(), m.cause());
      }
      case null, default -> {}
    }
    return this;
  }

  private void tellTelemetry(TrainedRound round) {
    if (telemetry && self != null && round.steps() > 0 && now() >= telemetryDue) {
      telemetryDue = now() + TELEMETRY_EVERY;
      ProcessUsage.Reading usage = setup.trainers().usage().now();
      server.tell(
          new ServerMessage.Telemetry(
              self.slot(),
              incarnation,
              round.learningRate(),
              round.gradientNorm(),
              usage.memoryBytes(),
              usage.processors(),
              usage.gpus()));
    }
  }

  private void evaluated(WorkerMessage.Evaluated m) {
    if (self != null) {
      Score score = m.score();
      server.tell(
          new ServerMessage.Evaluated(
              self.slot(),
              incarnation,
              m.id(),
              score != null,
              score == null ? Double.NaN : score.loss(),
              score == null ? Double.NaN : score.accuracy(),
              m.failure()));
    }
  }

  /** Steps of an earlier registration are reported, too, so that all work is counted. */
  private void dropped(WorkerMessage.RoundDropped m) {
    if (self == null || leaving || m.result().steps() == 0) {
      return; // When a worker leaves, the round that it had begun is reported as part of its end.
    }
    if (participant() != null && m.registration() == registration) {
      event(new Event.RoundDropped(m.round(), m.result(), m.why(), now()));
    } else {
      decided(
          new Decision.Wasted(
              self, incarnation, m.round(), m.result().steps(), m.result().tokens(), m.why()));
    }
  }

  /** Abandons the provisional round; no other is started. */
  protected final void giveUp(String why) {
    thread.giveUp(why);
  }

  /** Sets whether the run's actor understands telemetry; older releases do not. */
  protected final void telemetry(boolean understood) {
    telemetry = understood;
  }

  /** Passes an event to the participant. Before there is one, updates are released. */
  protected void event(Event event) {
    Participant p = participant();
    if (p != null) {
      p.on(event, effects);
    } else if (event instanceof Event.Received r && r.message() instanceof Update u) {
      u.discard();
    }
  }

  /** Stops the clock, the participant's timers and the training thread. Repeats are ignored. */
  private void onPause(WorkerMessage.Pause m) {
    if (m.pause() > pause) {
      pause = m.pause();
      pausable.pause();
      Consumer<WorkerMessage> deliver = inbox(getContext().getSelf());
      thread.pause(() -> deliver.accept(new WorkerMessage.Paused(m.pause())));
    }
  }

  /** Reports that the training thread has paused, repeatedly until the worker is resumed. */
  private void reportPaused(long number) {
    if (number == pause && pausable.paused()) {
      if (self != null) {
        server.tell(new ServerMessage.WorkerPaused(self.slot(), incarnation, pause));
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
    if (setup.port().activeFaults() != null) { // Otherwise nothing would restart the worker.
      throw new WorkerFaults.Killed(setup.key() + " was killed by fault " + m.id(), m.downtime());
    }
  }

  private void onFaultOver(WorkerMessage.FaultOver m) {
    long hits = faults.report(m);
    if (hits > 0 && self != null) {
      server.tell(new ServerMessage.FaultReport(self.slot(), incarnation, m.id(), hits));
    }
  }

  /** Called with a round's pseudo-gradient before the participant sees it. */
  protected void trained(FlatVector delta) {}

  /** The faults that are injected into this worker. */
  protected final WorkerFaults faults() {
    return faults;
  }

  /** Starts a timer of the participant, or restarts it. */
  protected final void startTimer(String timer, double seconds) {
    pausable.start(timer, new WorkerMessage.TimerDue(timer), seconds);
  }

  private void onTimer(String timer) {
    if (timer.equals(PAUSE_REPORT)) {
      reportPaused(pause);
    } else if (!server.due(timer)) {
      pausable.fired(timer);
      event(new Event.TimerFired(timer, now()));
    }
  }

  private Behavior<WorkerMessage> onRunOver(String reason) {
    getContext().getLog().debug("{}: run over: {}", setup.key(), reason);
    errors.delete();
    return Behaviors.stopped();
  }

  /** Whether the worker should wait for the answer to its current round before it leaves. */
  protected boolean submitsBeforeLeaving() {
    return false;
  }

  private Behavior<WorkerMessage> onStop() {
    // During a pause no round ends, so there is nothing to wait for.
    leaving = !pausable.paused() && submitsBeforeLeaving();
    if (leaving) {
      giveUp("the worker is leaving");
      return this;
    }
    deregister(null);
    return Behaviors.stopped();
  }

  private void deregister(@Nullable String failure) {
    if (failure == null) {
      errors.delete();
    }
    if (self != null) {
      server.tell(new ServerMessage.Deregister(self.slot(), incarnation, failure));
    }
  }

  private Behavior<WorkerMessage> onPostStop() {
    if (leaving) {
      deregister(null); // The node stopped waiting for the last answer.
    }
    release();
    stopEvaluating();
    for (WorkerMessage m : deferred) {
      if (m instanceof WorkerMessage.Deliver d) {
        d.update().discard();
      }
    }
    staged.close();
    inbox.close();
    thread.end();
    return this;
  }

  /** Seconds since this worker started, without pauses. */
  protected final double now() {
    return clock.getAsDouble();
  }

  /**
   * Carries out the participant's effects with messages, the tensor channel, timers and the
   * training thread.
   */
  private final class TrainingEffects implements Effects {
    @Override
    public void send(PeerId to, Message message) {
      TrainingActor.this.send(to, message);
    }

    @Override
    public void load(FlatVector parameters) {
      staged.load(parameters);
    }

    @Override
    public void loadMoments(List<FlatVector> vectors) {
      staged.loadMoments(vectors);
    }

    @Override
    public void train(long round, TrainOrder order) {
      begin(round, order, null);
    }

    @Override
    public void train(long round, TrainOrder order, TrainOrder ahead) {
      begin(round, order, TrainingActor.this.order(ahead));
    }

    private void begin(long round, TrainOrder order, @Nullable TrainOrder ahead) {
      roundUnderWay = true;
      thread.train(
          registration,
          round,
          TrainingActor.this.order(order),
          ahead,
          staged.takeParameters("train"),
          staged.takeMoments());
    }

    @Override
    public void rebase(long round, @Nullable TrainOrder ahead) {
      roundUnderWay = true;
      thread.rebase(
          registration,
          round,
          ahead == null ? null : TrainingActor.this.order(ahead),
          staged.takeParameters("rebase"));
    }

    @Override
    public void giveUp(String why) {
      TrainingActor.this.giveUp(why);
    }

    @Override
    public Lease lease() {
      return setup.port().lease();
    }

    @Override
    public void setTimer(String timer, double seconds) {
      startTimer(timer, seconds);
    }

    @Override
    public void cancelTimer(String timer) {
      pausable.cancel(timer);
    }

    @Override
    public void decided(Decision decision) {
      TrainingActor.this.decided(decision);
    }
  }
}
