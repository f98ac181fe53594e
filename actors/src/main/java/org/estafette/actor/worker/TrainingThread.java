package org.estafette.actor.worker;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Cancellation;
import org.estafette.memory.Lease;
import org.estafette.training.exchange.OptimizerSnapshot;
import org.estafette.training.monitor.ComputingTime;
import org.estafette.training.process.LoopContact;
import org.estafette.training.process.ProcessTrainer;
import org.jspecify.annotations.Nullable;

/** The thread that takes a worker's local steps. The trainer is used by this thread only. */
final class TrainingThread extends Thread {
  /** Steps are reported at most this often, so that a quick round is only seen by its push. */
  private static final long REPORT_NANOS = 1_000_000_000;

  sealed interface Task {
    default void close() {}
  }

  /**
   * A round that begins with the parameters {@code start}. If {@code overlapped} is given, that
   * round follows without waiting.
   */
  private record Train(
      int registration,
      long round,
      TrainOrder order,
      @Nullable TrainOrder overlapped,
      Lease start,
      List<Lease> moments)
      implements Task {
    @Override
    public void close() {
      start.close();
      moments.forEach(Lease::close);
    }
  }

  /** The base parameters of the overlapped round, and the round that follows it. */
  record EndOverlap(int registration, long round, @Nullable TrainOrder overlapped, Lease base)
      implements Task {
    @Override
    public void close() {
      base.close();
    }
  }

  /** Abandons the overlapped round, or ends after the current one. */
  record GiveUp(String why) implements Task {}

  /** Evaluates a model for the run. */
  private record Evaluate(long id, Lease model) implements Task {
    @Override
    public void close() {
      model.close();
    }
  }

  /** Gives the run's model to a script that is out of data. */
  private record Release(Lease model) implements Task {
    @Override
    public void close() {
      model.close();
    }
  }

  private record End() implements Task {}

  /** The rounds of a registration, up to this number, end after their current step. */
  private record EndRounds(int registration, long round) {}

  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
  private final Supplier<LocalTrainer> trainer;
  private final Supplier<Lease> leases;
  private final Consumer<WorkerMessage> tell;
  private final WorkerFaults faults;
  private final PauseGate gate = new PauseGate();
  private final ComputingTime computing = new ComputingTime();
  private volatile boolean ending;
  private volatile EndRounds toEnd = new EndRounds(0, 0);
  private volatile int registration;
  private volatile double speed = 1;
  private volatile boolean loaded;
  private volatile boolean wantsModel;
  private volatile @Nullable InitialParameters ofScript;
  private boolean asksScript;
  private LoopContact loops = LoopContact.NONE;
  private Runnable beforeLastPush = () -> {};
  private volatile boolean interrupted = true;
  private volatile boolean released;
  private volatile @Nullable Lease finalModel;
  private boolean ended;
  private long stepsTaken;
  private Optional<OptimizerSnapshot> snapshot = Optional.empty();
  private LongSupplier idleNanos = () -> 0;

  /** A task that arrived during an overlapped round, to be done next. */
  private @Nullable Task upcoming;

  /**
   * @param trainer creates the trainer, on this thread
   * @param leases provides vectors for pseudo-gradients
   * @param faults that may slow down or freeze the worker
   * @param tell receives the results; called on this thread
   */
  TrainingThread(
      String name,
      Supplier<LocalTrainer> trainer,
      Supplier<Lease> leases,
      WorkerFaults faults,
      Consumer<WorkerMessage> tell) {
    super(name);
    setDaemon(true);
    this.trainer = trainer;
    this.leases = leases;
    this.faults = faults;
    this.tell = tell;
  }

  /** Shares the inner optimizer's state with checkpoints. Call it before the thread starts. */
  void shareState(OptimizerSnapshot with) {
    snapshot = Optional.of(with);
  }

  /**
   * Excludes a wait that occurs once per round from the round's time, so that it counts as a cost
   * of the exchange. Call this before the thread starts.
   */
  void excludeWait(LongSupplier nanos) {
    idleNanos = nanos;
  }

  /**
   * Trains a round from {@code start} and abandons any round of an earlier registration. This
   * thread owns the leases from now on.
   *
   * @param overlapped the next round, to be started without waiting; null to wait
   * @param moments for the inner optimizer; empty if it keeps its own
   */
  void train(
      int registration,
      long round,
      TrainOrder order,
      @Nullable TrainOrder overlapped,
      Lease start,
      List<Lease> moments) {
    this.registration = registration;
    offer(new Train(registration, round, order, overlapped, start, moments));
    gate.wakeUp();
  }

  /**
   * Gives the overlapped round of that number its base parameters. This thread owns the lease from
   * now on.
   *
   * @param overlapped the round after it; null to wait
   */
  void endOverlap(int registration, long round, @Nullable TrainOrder overlapped, Lease base) {
    offer(new EndOverlap(registration, round, overlapped, base));
  }

  /** Ends the rounds up to that one after their present step, and submits them as usual. */
  void endRounds(int ofRegistration, long round) {
    toEnd = new EndRounds(ofRegistration, round);
  }

  /** The processor time of an exchange. This thread adds the copies that it waits for. */
  ComputingTime computing() {
    return computing;
  }

  /**
   * Abandons the overlapped round after its current step. A round that already has its base
   * parameters runs to its end, and no further round starts.
   */
  void giveUp(String why) {
    tasks.add(new GiveUp(why));
  }

  /**
   * Evaluates these parameters after the current round, or between steps of an overlapped one. This
   * thread owns the lease from now on.
   */
  void evaluate(long id, Lease model) {
    offer(new Evaluate(id, model));
  }

  /** Lets a script that is out of data go on with this model, and takes over the lease. */
  void release(long id, Lease model) {
    tell.accept(new WorkerMessage.Released());
    offer(new Release(model));
    tell.accept(new WorkerMessage.ModelReceived(id));
  }

  private void offer(Task task) {
    tasks.add(task);
    if (ending && tasks.remove(task)) {
      task.close(); // The thread may have ended just before it was added.
    }
  }

  /** Takes over the run's final model, which the script gets at the {@link #end}. */
  synchronized void finishWith(long id, Lease model) {
    if (ended || finalModel != null) {
      model.close();
    } else {
      finalModel = model;
    }
    tell.accept(new WorkerMessage.ModelReceived(id));
  }

  /** Whether its script wants the run's model after its loop; known once the model is loaded. */
  boolean wantsModel() {
    return wantsModel;
  }

  /** Asks a script for its own initial parameters. Call it before the thread starts. */
  void askScript() {
    asksScript = true;
  }

  /**
   * Sets the receiver of a script's reports about its loops. Call this before the thread starts.
   */
  void tellLoopsTo(LoopContact run) {
    loops = run;
  }

  /**
   * Sets the action for a script's data ending within a round. Call this before the thread starts.
   */
  void beforeLastPush(Runnable action) {
    beforeLastPush = action;
  }

  /**
   * Ends the thread of a run that has finished.
   *
   * @return whether a script gets the final model, and {@link WorkerMessage.ScriptEnded} or a
   *     failure will follow
   */
  synchronized boolean endFinished() {
    interrupted = false;
    end();
    return finalModel != null && !ended;
  }

  /** The script's initial parameters; null if there is no script, or it was not asked. */
  @Nullable InitialParameters ofScript() {
    return ofScript;
  }

  /** Whether the code after a script's loop is running or about to, which may take long. */
  boolean afterLoop() {
    return released || finalModel != null;
  }

  /**
   * Pauses before the next step, until {@link #resume}.
   *
   * @param onPaused called once, when no step is running any more
   */
  void pause(Runnable onPaused) {
    gate.close(onPaused);
  }

  void resume() {
    gate.open();
  }

  /** Sets the relative speed, at most 1: slower workers wait after each step. */
  void speed(double relative) {
    speed = relative;
  }

  double speed() {
    return speed;
  }

  boolean loaded() {
    return loaded && !ending;
  }

  /** Ends without finishing the current step, if the model can be cancelled. */
  void end() {
    ending = true;
    tasks.add(new End());
    LockSupport.unpark(this);
    gate.wakeUp();
  }

  @Override
  public void run() {
    try (LocalTrainer t = trainer.get()) {
      loaded = true;
      if (t instanceof ProcessTrainer script) {
        script.connect(loops);
        wantsModel = script.wantsModel();
        ofScript = asksScript ? script.ownParameters() : null;
      }
      tell.accept(new WorkerMessage.Ready());
      for (Task task = tasks.take(); !(task instanceof End); task = next()) {
        if (task instanceof Train train) {
          gate.enter();
          try {
            train(t, train);
          } finally {
            gate.leave();
          }
        } else if (task instanceof Evaluate e) {
          evaluateNow(t, e);
        } else if (task instanceof Release r && t instanceof ProcessTrainer script) {
          releaseNow(script, r);
        } else {
          task.close(); // It was for an overlapped round that is already over.
        }
      }
      if (snapshot.isPresent()) {
        snapshot.get().finish(t);
      }
      Lease last = finalModel;
      if (last != null && t instanceof ProcessTrainer script) {
        script.finish(last.vector(), interrupted);
        tell.accept(new WorkerMessage.ScriptEnded());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Throwable e) {
      if (!(ending && e instanceof CancellationException)) {
        tell.accept(new WorkerMessage.TrainingFailed(String.valueOf(e.getMessage()), e));
      }
    } finally {
      ending = true;
      snapshot.ifPresent(OptimizerSnapshot::abandon);
      if (upcoming != null) {
        upcoming.close();
      }
      for (Task left = tasks.poll(); left != null; left = tasks.poll()) {
        left.close();
      }
      closeFinalModel();
    }
  }

  private synchronized void closeFinalModel() {
    ended = true;
    Lease last = finalModel;
    if (last != null) {
      last.close();
    }
  }

  private void releaseNow(ProcessTrainer script, Release task) {
    released = true;
    try (Lease model = task.model()) {
      script.release(model.vector());
    }
    released = false;
    if (!reportsOutOfData(script)) {
      tell.accept(new WorkerMessage.MoreData());
    }
  }

  private boolean reportsOutOfData(LocalTrainer t) {
    if (t instanceof ProcessTrainer script && script.outOfData().isPresent()) {
      tell.accept(new WorkerMessage.OutOfData(script.outOfData().getAsLong(), script.stopsRun()));
      return true;
    }
    return false;
  }

  private void evaluateNow(LocalTrainer t, Evaluate task) {
    try (Lease model = task.model()) {
      tell.accept(new WorkerMessage.Evaluated(task.id(), t.evaluate(model.vector()), ""));
    } catch (IllegalStateException e) {
      tell.accept(new WorkerMessage.Evaluated(task.id(), null, String.valueOf(e.getMessage())));
    }
  }

  private Task next() throws InterruptedException {
    Task first = upcoming;
    upcoming = null;
    return first == null ? tasks.take() : first;
  }

  private void train(LocalTrainer t, Train task) throws InterruptedException {
    try {
      if (reportsOutOfData(t)) {
        return;
      }
      long began = System.nanoTime();
      t.loadShared(task.start());
      computing.add(System.nanoTime() - began);
      if (snapshot.isPresent()) {
        snapshot.get().beginRound(t, task.order());
      }
      if (!task.moments().isEmpty()) {
        t.restore(
            new TrainerState(stepsTaken, task.moments().stream().map(Lease::vector).toList()));
      }
    } finally {
      task.close();
    }
    TrainOrder order = task.order();
    Pace pace = new Pace(t, task.registration(), task.round());
    TrainedRound result = takeSteps(t, order, pace::ends);
    FinishedRound done = new FinishedRound(task.registration(), task.round(), result, pace.end());
    stepsTaken += result.steps();
    if (result.steps() == 0 && reportsOutOfData(t)) {
      return; // There is nothing to submit.
    }
    TrainOrder overlapped = task.overlapped();
    // A task that has arrived meanwhile takes precedence.
    while (overlapped != null
        && !over(task.registration())
        && done.complete(order)
        && tasks.peek() == null) {
      order = overlapped;
      try (OverlappedRound overlap = new OverlappedRound(t, leases, tell, done)) {
        pace = new Pace(t, task.registration(), done.round() + 1);
        result = takeSteps(t, order, betweenSteps(t, pace, overlap));
        done = new FinishedRound(task.registration(), done.round() + 1, result, pace.end());
        stepsTaken += result.steps();
        awaitBase(t, overlap, task.registration());
        if (overlap.end(result)) {
          return;
        }
        overlapped = overlap.next();
      }
    }
    if (over(task.registration())) {
      return; // The run or this registration is over.
    }
    if (snapshot.isPresent()) {
      snapshot.get().endRound(order, result.steps());
    }
    if (t instanceof ProcessTrainer script && script.isAtEnd()) {
      beforeLastPush.run();
    }
    long ended = System.nanoTime();
    Lease delta = t.finishRound(leases);
    computing.add(System.nanoTime() - ended);
    tell.accept(done.message(delta, false));
  }

  private TrainedRound takeSteps(LocalTrainer t, TrainOrder order, BooleanSupplier interrupted) {
    return Cancellation.call(() -> ending, () -> t.train(order, interrupted));
  }

  private boolean over(int roundRegistration) {
    return ending || roundRegistration != registration;
  }

  /**
   * Waits for the base parameters of a round whose steps are done. While it waits, the thread
   * counts as paused.
   */
  private void awaitBase(LocalTrainer t, OverlappedRound round, int roundRegistration)
      throws InterruptedException {
    round.submitPrevious();
    if (!round.awaitsBase() || over(roundRegistration)) {
      return;
    }
    gate.leave();
    try {
      while (round.awaitsBase() && !over(roundRegistration)) {
        handleBetweenSteps(t, round, tasks.take());
      }
    } finally {
      gate.enter();
    }
  }

  private void handleBetweenSteps(LocalTrainer trainer, OverlappedRound round, Task task) {
    switch (task) {
      case EndOverlap r -> round.base(r);
      case GiveUp g -> round.giveUp(g.why());
      case Evaluate e -> evaluateNow(trainer, e);
      case Release r -> {
        upcoming = r;
        round.giveUp("the script's loop is over");
      }
      case Train t -> {
        upcoming = t;
        round.giveUp("another round was assigned");
      }
      case End e -> {
        upcoming = e;
        round.giveUp("the worker is shutting down");
      }
    }
  }

  /** Handles the tasks that arrive between two steps of an overlapped round. */
  private BooleanSupplier betweenSteps(LocalTrainer trainer, Pace pace, OverlappedRound round) {
    return () -> {
      boolean over = pace.betweenSteps();
      while (!over && upcoming == null) {
        Task task = tasks.poll();
        if (task == null) {
          break;
        }
        handleBetweenSteps(trainer, round, task);
      }
      round.pollCopies();
      return over || round.abandoned() || pace.isCut();
    };
  }

  /**
   * Measures a round's duration without pauses, reports its steps, and delays a worker that is
   * configured to be slow.
   */
  private final class Pace {
    private final long began = System.nanoTime();
    private long stepBegan = began;
    private long reportedAt = began;
    private final LocalTrainer trainer;
    private final int roundRegistration;
    private final long round;
    private int steps = -1;
    private long pausedNanos;

    Pace(LocalTrainer trainer, int roundRegistration, long round) {
      this.trainer = trainer;
      this.round = round;
      this.roundRegistration = roundRegistration;
    }

    boolean betweenSteps() {
      if (++steps > 0) {
        waitAfterStep();
        report();
      }
      pausedNanos += gate.pass(this::over);
      stepBegan = System.nanoTime();
      return over();
    }

    /** Whether the round is to end early. It keeps one step, so that there is something to push. */
    boolean isCut() {
      EndRounds wish = toEnd;
      return steps > 0 && wish.registration() == roundRegistration && round <= wish.round();
    }

    boolean ends() {
      return betweenSteps() || isCut();
    }

    private boolean over() {
      return TrainingThread.this.over(roundRegistration);
    }

    private void report() {
      long now = System.nanoTime();
      TrainedRound soFar = now - reportedAt < REPORT_NANOS ? null : trainer.soFar();
      if (soFar != null) {
        reportedAt = now;
        tell.accept(new WorkerMessage.Stepped(roundRegistration, round, soFar));
      }
    }

    double end() {
      waitAfterStep();
      report(); // The push may take long, or wait for those of slower workers.
      return (System.nanoTime() - began - pausedNanos - idleNanos.getAsLong()) / 1e9;
    }

    private void waitAfterStep() {
      if (speed() < 1 || faults.allowed()) {
        trainer.awaitSteps(); // A queued step would run during the wait.
      }
      waitForSpeed();
      faults.afterStep(System.nanoTime() - stepBegan, this::over);
    }

    private void waitForSpeed() {
      double speed = speed();
      if (speed >= 1) {
        return;
      }
      long now = System.nanoTime();
      long until = now + (long) ((now - stepBegan) * (1 / speed - 1));
      while (!ending && now < until) {
        LockSupport.parkNanos(until - now);
        now = System.nanoTime();
      }
    }
  }
}
