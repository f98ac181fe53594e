package org.estafette.actor.module;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.commons.io.function.Uncheck;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.ModelSource;
import org.estafette.actor.server.RunActor;
import org.estafette.actor.server.ServerDriver;
import org.estafette.actor.server.WorkerRegistry;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.ModulesLostException;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.feature.paths.PathExchange;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * The model of a run whose modules are on module servers. There is a {@link ServerDriver} only
 * while they hold all modules. When one is lost, the run does what it does after a failover: it
 * continues from the newest checkpoint in a new generation, and the workers register again.
 */
public final class ModuleDriver implements ModelSource {
  /** The most registrations that are kept; further workers register again every few seconds. */
  private static final int MAX_WAITING = 4096;

  private static final String PATIENCE = "patience for module servers";

  private sealed interface Phase {}

  /**
   * Waits for servers.
   *
   * @param from null for the initial model
   */
  private record Waiting(@Nullable ServerState from) implements Phase {}

  /** Another thread sends the servers their modules. */
  private record Filling(@Nullable ServerState from, CompletableFuture<Server> server)
      implements Phase {}

  private record Serving(ServerDriver driver) implements Phase {}

  /** The driver takes no more pushes, and saves the modules so that they can move. */
  private record Saving(ServerDriver driver, CompletableFuture<Reply> saved) implements Phase {}

  /** The modules are gone; a checkpoint that is being written may still succeed. */
  private record Lost() implements Phase {}

  /** Another thread checks and reads the newest checkpoint. */
  private record Reading(CompletableFuture<Waiting> next) implements Phase {}

  private final ActorContext<ServerMessage> context;
  private final ActorRef<ServerMessage> self;
  private final TimerScheduler<ServerMessage> timers;
  private final PausableTimers<ServerMessage> pausable;
  private final RunActor.Setup setup;
  private final PathExchange exchange;
  private final WorkerRegistry workers;
  private final Run run;
  private final ModuleServers servers;
  private final Map<String, ServerMessage.Register> registrations = new LinkedHashMap<>();
  private Phase phase;
  private long generation;
  private boolean generationUsed;
  private boolean ended;

  /** Whether fewer servers than the run wants will do. */
  private boolean impatient;

  private String awaited = "";

  public ModuleDriver(ModelSource.Setup from, PathExchange exchange) {
    this.context = from.context();
    this.self = context.getSelf();
    this.timers = from.timers();
    this.pausable = from.pausable();
    this.setup = from.actor();
    this.exchange = exchange;
    this.workers = from.workers();
    this.run = from.run();
    this.generation = setup.start().generation();
    this.phase = new Waiting(setup.start().resume());
    this.servers =
        new ModuleServers(
            setup.hosts(),
            exchange.paths().placement(),
            exchange.servers(),
            this::wake,
            setup.log().live()::awaiting);
  }

  private void wake() {
    self.tell(new ModulesChanged(false));
  }

  @Override
  public void start() {
    servers.start();
    if (generation > 1) {
      startPatience(); // A server may have died together with the former coordinator.
    }
  }

  private void startPatience() {
    impatient = false;
    timers.startSingleTimer(PATIENCE, new ModulesChanged(true), exchange.patience());
  }

  @Override
  public void advance() {
    for (Phase before = null; !phase.equals(before); ) {
      before = phase;
      servers.news().forEach(this::say);
      phase = ended() ? phase : next();
    }
  }

  private Phase next() {
    return switch (phase) {
      case Waiting p -> fill(p);
      case Filling p when !p.server().isDone() -> p;
      case Filling p -> servers.intact() ? serve(p) : retry(p);
      case Serving p when !servers.intact() -> lose(p.driver());
      case Serving p -> servers.shouldMove() ? save(p.driver()) : p;
      case Saving p when !servers.intact() -> lose(p.driver());
      case Saving p -> p.saved().isDone() ? move(p) : p;
      case Lost p -> run.saving() ? p : new Reading(inBackground(this::newestCheckpoint));
      case Reading p -> p.next().isDone() ? goBack(outcome(p.next())) : p;
    };
  }

  private Phase fill(Waiting waiting) {
    ModuleMap map = servers.complete() || impatient ? servers.place().orElse(null) : null;
    if (map == null) {
      await(servers.missing());
      return waiting;
    }
    map.lines().forEach(this::say);
    awaited = "";
    setup.log().live().awaiting("sending the modules to their servers");
    ModuleStore store = servers.open(map);
    ServerState from = waiting.from();
    return new Filling(from, inBackground(() -> filled(store, from)));
  }

  /** A server that has filled the store with its modules; a new one if there is no state. */
  private Server filled(ModuleStore store, @Nullable ServerState resume) {
    long number = setup.start().run();
    return resume == null
        ? exchange.filledServer(number, setup.parts().model().initialParameters(), store)
        : ServerDriver.restored(setup, resume, empty -> exchange.newServer(number, empty, store));
  }

  private void await(String what) {
    setup.log().live().awaiting(what);
    if (!what.equals(awaited)) {
      awaited = what;
      say(what);
    }
  }

  private Phase retry(Filling failed) {
    if (failed.server().state() == CompletableFuture.State.SUCCESS) {
      failed.server().resultNow().close();
    } else if (!(failed.server().exceptionNow() instanceof ModulesLostException)) {
      outcome(failed.server());
    }
    return new Waiting(failed.from());
  }

  private Phase serve(Filling filled) {
    Server server = outcome(filled.server());
    generation = generationUsed ? Uncheck.get(() -> setup.checkpoints().claimNext()) : generation;
    generationUsed = true;
    timers.cancel(PATIENCE);
    setup.log().live().awaiting("");
    ServerDriver driver =
        new ServerDriver(context, pausable, setup, workers, server, filled.from(), generation);
    phase = new Serving(driver);
    guarded(driver::start);
    List.copyOf(registrations.values()).forEach(run::register);
    return phase;
  }

  private Phase save(ServerDriver driver) {
    CompletableFuture<Reply> saved = new CompletableFuture<>();
    guarded(driver::closeRound);
    if (setup.log().monitor().now().version() == 0) {
      saved.complete(new Reply.Done("nothing to save"));
    } else {
      run.save(saved);
    }
    return new Saving(driver, saved);
  }

  private Phase move(Saving saved) {
    servers.lose("the modules are moving");
    return lose(saved.driver());
  }

  private Phase lose(ServerDriver driver) {
    phase = new Lost();
    driver.close();
    pausable.cancelAll();
    Map<String, ServerMessage.Register> kept = new LinkedHashMap<>(registrations);
    for (RegisteredWorker worker : List.copyOf(workers.all())) {
      run.sendAway(worker, "it waits until the modules are placed anew");
      Decision left = new Decision.Left(worker.id(), worker.incarnation(), 0);
      setup.log().monitor().decided(setup.log().clock().getAsDouble(), left);
    }
    registrations.putAll(kept);
    setup.log().live().awaiting("going back to the newest checkpoint");
    startPatience();
    return phase;
  }

  private Waiting newestCheckpoint() throws IOException {
    StoredCheckpoint newest = setup.checkpoints().latest().checkpoint();
    return new Waiting(newest == null ? null : setup.checkpoints().read(newest));
  }

  private Phase goBack(Waiting next) {
    ServerState to = next.from();
    RunMonitor.Snapshot now = setup.log().monitor().now();
    long version = to == null ? 0 : to.version();
    long tokens = to == null ? 0 : to.tokens();
    String where = to == null ? "the initial model" : "the checkpoint of version " + version;
    say(
        now.version() == version
            ? "the run continues from " + where + "; only unfinished rounds are lost"
            : Texts.format(
                "the run goes back from version %d to %s; the %,d tokens since then are lost",
                now.version(), where, now.tokens() - tokens));
    long steps = to == null ? 0 : to.localSteps();
    double batches = to == null ? 0 : setup.budget().batches(to);
    setup
        .log()
        .monitor()
        .goBack(setup.log().clock().getAsDouble(), tokens, steps, batches, version);
    run.wentBack();
    return next;
  }

  /** Uses a thread of its own, because a validation and a checkpoint may occupy the I/O threads. */
  private <T> CompletableFuture<T> inBackground(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("estafette-modules")
        .daemon()
        .start(() -> {
          try {
            result.complete(work.call());
          } catch (Exception | OutOfMemoryError e) {
            result.completeExceptionally(e);
          }
          wake();
        });
    return result;
  }

  private static <T> T outcome(CompletableFuture<T> done) {
    if (done.state() == CompletableFuture.State.SUCCESS) {
      return done.resultNow();
    }
    throw switch (done.exceptionNow()) {
      case RuntimeException e -> e;
      case IOException e -> new UncheckedIOException(e);
      case Throwable e -> new IllegalStateException(e);
    };
  }

  private void say(String text) {
    context.getLog().info("modules: {}", text);
    setup.log().event(Metric.RunKind.NOTE, EventTopic.text("modules", text));
  }

  /** The server may be left half changed, but nothing can be read from a store that is lost. */
  private void guarded(Runnable call) {
    try {
      call.run();
    } catch (ModulesLostException e) {
      context.getLog().debug("modules lost within an event: {}", e.getMessage());
    }
  }

  private @Nullable ServerDriver driver() {
    return switch (phase) {
      case Serving p -> p.driver();
      case Saving p -> p.driver();
      default -> null;
    };
  }

  private void withDriver(Consumer<ServerDriver> call) {
    ServerDriver driver = driver();
    if (driver != null) {
      guarded(() -> call.accept(driver));
    }
  }

  @Override
  public boolean admits(ServerMessage.Register registration) {
    if (phase instanceof Serving || registrations.size() < MAX_WAITING) {
      registrations.put(registration.key(), registration);
    }
    return phase instanceof Serving;
  }

  @Override
  public void welcome(RegisteredWorker worker) {
    Objects.requireNonNull(driver()).welcome(worker);
  }

  @Override
  public void tick() {
    withDriver(ServerDriver::tick);
  }

  @Override
  public void left(RegisteredWorker worker) {
    registrations.values().removeIf(m -> m.worker().equals(worker.actor()));
    withDriver(driver -> driver.left(worker));
  }

  @Override
  public void on(ServerMessage message) {
    ServerDriver driver = driver();
    if (message instanceof ModulesChanged m) {
      impatient |= m.overdue();
    } else if (driver != null && servers.intact()) {
      guarded(() -> driver.on(message));
    } else if (message instanceof ServerMessage.Deliver m) {
      m.update().discard();
    }
  }

  @Override
  public boolean finished() {
    ServerDriver driver = driver();
    return driver != null && driver.finished();
  }

  @Override
  public long tokens() {
    RunMonitor.Snapshot now = setup.log().monitor().now();
    return setup.budget().spent(now.localSteps(), now.tokens());
  }

  @Override
  public void budget(long tokens) {
    withDriver(driver -> driver.budget(tokens));
  }

  @Override
  public Reply release(ServerMessage.ReleaseWorker request) {
    return phase instanceof Serving p ? p.driver().release(request) : new Reply.Conflict(absence());
  }

  @Override
  public String absence() {
    return driver() != null ? "" : "the run waits for its module servers; try again when it trains";
  }

  @Override
  public boolean atRest() {
    ServerDriver driver = driver();
    return driver != null && driver.atRest();
  }

  @Override
  public @Nullable ServerState current(boolean now) {
    ServerDriver driver = driver();
    return driver == null ? null : driver.current(now);
  }

  @Override
  public Lease hold(FlatVector vector) {
    return Objects.requireNonNull(driver()).hold(vector);
  }

  @Override
  public void end(RunEnd end) {
    ended = true;
    setup.log().live().awaiting("");
    ServerDriver driver = driver();
    if (driver != null) {
      guarded(() -> driver.end(end));
    } else {
      servers.lose("the run is ending");
    }
    registrations.values().stream()
        .filter(m -> workers.find(m.worker()) == null)
        .forEach(m -> m.worker().tell(new WorkerMessage.RunOver(end.reason())));
  }

  /** The run ends only after it has gone back, so that the summary counts no lost tokens. */
  @Override
  public boolean ended() {
    return ended && !(phase instanceof Lost || phase instanceof Reading);
  }

  @Override
  public @Nullable ServerState last() {
    return current(true);
  }

  @Override
  public @Nullable ServerState salvage() {
    ServerDriver driver = driver();
    return driver == null || !servers.intact() ? null : driver.salvage();
  }

  @Override
  public void close() {
    servers.lose("the run has ended");
    ServerDriver driver = driver();
    if (driver != null) {
      driver.close();
    }
  }
}
