package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.mailbox.UpdateMessageQueue;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.ScriptQueue;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.history.AssignedSteps;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.monitor.ComputingTime;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/** The model of a run with a server: drives the {@link Server} participant that owns it. */
public final class ServerDriver implements ModelSource {
  private final ActorContext<ServerMessage> context;
  private final PausableTimers<ServerMessage> timers;
  private final RunActor.Setup setup;
  private final TensorPort port;
  private final WorkerRegistry workers;
  private final Server server;
  private final long generation;
  private final Effects effects = new ServerEffects();
  private final @Nullable UpdateMessageQueue mailbox;

  /** The time that the server takes to compute each worker's answer. */
  private final Map<PeerId, ComputingTime> computing = new HashMap<>();

  private final List<PeerId> answered = new ArrayList<>();
  private final DirectMembers members;
  private boolean unregisteredJoined;
  private boolean ended;

  /** Remains true if the server throws while it handles an event. */
  private boolean changing;

  public ServerDriver(ModelSource.Setup from) {
    this(
        from.context(),
        from.pausable(),
        from.actor(),
        from.workers(),
        newServer(from.actor()),
        from.actor().start().resume(),
        from.actor().start().generation());
  }

  /**
   * Drives a server that was made elsewhere, and restored from {@code resume} unless that is null.
   */
  public ServerDriver(
      ActorContext<ServerMessage> context,
      PausableTimers<ServerMessage> timers,
      RunActor.Setup setup,
      WorkerRegistry workers,
      Server server,
      @Nullable ServerState resume,
      long generation) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.port = setup.port();
    this.workers = workers;
    this.server = server;
    this.generation = generation;
    this.members = new DirectMembers(workers);
    ResumeVerification.check(resume, generation, setup.log(), server);
    if (PortPlan.builtIn(setup.config())) {
      server.shareParameters();
      if (resume != null) {
        resume.vectors().values().forEach(Pages::release); // The server has copied them.
      }
    }
    this.mailbox =
        MailboxRegistry.get(Adapter.toClassic(context.getSystem()))
            .find(Adapter.toClassic(context.getSelf()));
  }

  private static Server newServer(RunActor.Setup setup) {
    ServerState resume = setup.start().resume();
    if (resume == null) {
      return setup
          .parts()
          .servers()
          .newServer(setup.start().run(), setup.model().initialParameters());
    }
    setup.budget().measured(setup.budget().batches(resume), resume.tokens());
    return restored(
        setup, resume, empty -> setup.parts().servers().newServer(setup.start().run(), empty));
  }

  /**
   * A new server that goes on from a saved state. Any thread may call this.
   *
   * @param create makes the server from a vector of zeros
   */
  public static Server restored(
      RunActor.Setup setup, ServerState resume, Function<Float32Vector, Server> create) {
    Server server = create.apply(Float32Vector.allocate(setup.parameters()));
    // A finished run continues if its budget has been raised.
    boolean finished =
        resume.finished()
            && setup.budget().wholeSteps(resume.localSteps(), resume.tokens(), resume.samples())
                >= setup.budget().steps();
    try {
      int shards = setup.parts().dataset().shards();
      server.restore(resume.finished(finished).withShards(shards));
      return server;
    } catch (IllegalArgumentException e) {
      throw new UncheckedIOException(new CheckpointException(String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void start() {
    String node = MemberMonitor.text(Cluster.get(context.getSystem()).selfMember().address());
    setup.live().server(node, generation);
    var steps = new AssignedSteps(setup.budget().byEpochs(), setup.config().model().stepBatch());
    port.history().serving(generation, server.version(), steps);
    tell(new Event.Started(view(), setup.now()));
  }

  @Override
  public void holdStart(boolean hold) {
    ServerSchedule.holdStart(server, hold);
    if (!hold) {
      peersChanged();
    }
  }

  @Override
  public void tick() {
    var waiting = server.state().workers().stream().filter(WorkerRecord::waiting);
    setup.live().idle(waiting.map(w -> PeerId.worker(w.slot()).toString()).toList());
  }

  @Override
  public List<PeerId> busy() {
    return server.state().workers().stream()
        .filter(w -> w.live() && !w.waiting() && w.busySteps() > 0)
        .map(w -> PeerId.worker(w.slot()))
        .toList();
  }

  @Override
  public void admit(PeerId worker, boolean ownData, boolean divides) {
    server.admit(worker, ownData, divides);
  }

  @Override
  public void extraSteps(boolean extra) {
    server.extraSteps(extra);
  }

  @Override
  public String whyUnused(PeerId worker) {
    return ended ? "" : server.whyUnused(worker);
  }

  @Override
  public ExchangeTimes exchangeTimes() {
    return ended ? ExchangeTimes.NONE : server.exchangeTimes();
  }

  @Override
  public void computes(PeerId worker, double seconds) {
    ServerSchedule.computes(server, worker, seconds + computing(worker));
  }

  @Override
  public double computing(PeerId worker) {
    ComputingTime time = computing.get(worker);
    return time == null ? 0 : time.seconds();
  }

  @Override
  public double load(PeerId worker) {
    return server instanceof EncodingServer encoding ? encoding.load(worker) : 1;
  }

  @Override
  public long roundToEnd(PeerId worker) {
    return ended ? 0 : ServerSchedule.roundToEnd(server, worker);
  }

  @Override
  public void welcome(RegisteredWorker worker) {
    if (RegisteredWorker.startedByRun(worker.key())) {
      server.startedByCoordinator(worker.id());
    }
    worker.tell(
        new WorkerMessage.Registered(
            worker.id().slot(),
            worker.incarnation(),
            generation,
            port.endpoint(),
            port.readable()));
  }

  @Override
  public void left(RegisteredWorker worker) {
    peersChanged();
  }

  @Override
  public void on(ServerMessage message) {
    switch (message) {
      case ServerMessage.Deliver m -> {
        if (ended) {
          m.update().discard();
        } else {
          tell(new Event.Received(m.update(), setup.now()));
        }
      }
      case ServerMessage.DirectArrived m -> on(new ServerMessage.Deliver(m.update()));
      case ServerMessage.PullRequest m -> tell(new Event.Received(pull(m), setup.now()));
      case ServerMessage.Keys m -> {
        KeyMessage.Topic topic = KeyMessage.Topic.valueOf(m.topic());
        tell(new Event.Received(KeyMessage.of(m.header(), topic, m.values()), setup.now()));
      }
      case ServerMessage.MailboxRefused m ->
          tell(new Event.Rejected(m.header(), m.reason(), setup.now()));
      case ServerMessage.TimerDue m -> {
        timers.fired(m.timer());
        tell(new Event.TimerFired(m.timer(), setup.now()));
      }
      case ServerMessage.Wasted m -> {
        PeerId worker = PeerId.worker(m.slot());
        Decision wasted =
            new Decision.Wasted(
                worker, m.incarnation(), m.round(), m.steps(), m.tokens(), m.reason());
        setup.monitor().decided(setup.now(), wasted);
      }
      default -> {}
    }
  }

  private Pull pull(ServerMessage.PullRequest m) {
    Header h = m.header();
    return new Pull(
        h, m.secondsPerStep(), m.diverged() != 0, members.pulled(h.sender(), m.offer()));
  }

  private void peersChanged() {
    members.changed();
    tell(new Event.PeersChanged(view(), setup.now()));
  }

  private View view() {
    SortedSet<PeerId> live = new TreeSet<>();
    workers.all().forEach(w -> live.add(w.id()));
    return new View(PeerId.SERVER, 1, generation, live);
  }

  private void tell(Event event) {
    if (ended) {
      return;
    }
    if (event instanceof Event.Received) {
      CrashInjection.reached(CrashInjection.RECEIVED);
    }
    port.history().turn();
    port.serverBusy(true);
    try {
      handle(event);
    } finally {
      port.serverBusy(false);
    }
    if (mailbox != null) {
      mailbox.advancedTo(server.counter());
    }
    if (server instanceof EncodingServer encoding) {
      encoding
          .takeNotes()
          .forEach(text -> setup.log().event(Metric.RunKind.NOTE, EventTopic.LINK.text(text)));
    }
    if (unregisteredJoined) {
      unregisteredJoined = false;
      peersChanged();
    }
  }

  private void handle(Event event) {
    changing = true;
    long began = System.nanoTime();
    server.on(event, effects);
    changing = false;
    for (PeerId worker : answered) {
      ComputingTime time = computing.computeIfAbsent(worker, _ -> new ComputingTime());
      time.add(System.nanoTime() - began);
      time.next();
    }
    answered.clear();
  }

  @Override
  public boolean finished() {
    return server.finished();
  }

  @Override
  public long tokens() {
    ServerState s = server.state();
    return setup.budget().spent(s.localSteps(), s.tokens());
  }

  @Override
  public void budget(long tokens) {
    double counted = setup.monitor().now().localSteps();
    long done = loops().map(LoopLedger::done).orElse(counted).longValue();
    server.budget(
        setup.budget().measuresTokens()
            ? Math.max(done + 1, setup.budget().steps(tokens))
            : setup.budget().steps(tokens));
    peersChanged(); // Assigns work to workers that were idle.
  }

  @Override
  public Optional<LoopLedger> loops() {
    return ScriptQueue.of(server);
  }

  @Override
  public void loopsChanged() {
    peersChanged();
  }

  @Override
  public boolean quarantine(PeerId worker, String why) {
    return server.quarantine(worker, Refusal.BAD_ANSWERS, why, effects);
  }

  @Override
  public Reply release(ServerMessage.ReleaseWorker request) {
    String name = request.worker();
    PeerId worker = PeerId.named(name).orElse(null);
    if (worker == null) {
      return unknown(name);
    }
    return switch (server.release(worker, request.by(), effects)) {
      case DONE ->
          new Reply.Done(
              name + " is released: its current round will still be refused, the next one counts");
      case UNKNOWN_WORKER -> unknown(name);
      case NOT_IN_QUARANTINE ->
          new Reply.Conflict(
              name
                  + " is not in quarantine (expected a quarantined worker; `estafette workers`"
                  + " lists them)");
    };
  }

  private Reply unknown(String name) {
    String known =
        server.state().workers().stream()
            .map(w -> PeerId.worker(w.slot()).toString())
            .collect(Collectors.joining(", "));
    return new Reply.Unknown(
        Texts.format(
            "no worker is called %s (expected one that has joined: %s)",
            name, known.isEmpty() ? "there is none yet" : known));
  }

  @Override
  public boolean atRest() {
    return server.atRest();
  }

  @Override
  public boolean isExchanging() {
    return server instanceof EncodingServer encoding && encoding.isExchanging();
  }

  @Override
  public boolean holdsBack() {
    return new HeldBack(server).any();
  }

  @Override
  public ServerState current(boolean now) {
    return server.state();
  }

  @Override
  public Lease hold(FlatVector vector) {
    Lease lent = server.lend(vector);
    if (lent != null) {
      return lent;
    }
    return ended && PortPlan.builtIn(setup.config()) ? Lease.unpooled(vector) : port.copyOf(vector);
  }

  @Override
  public void end(RunEnd end) {
    if (setup.parts().engine().scores()) {
      workers.dismiss(end.reason());
    }
    closeRound();
  }

  @Override
  public @Nullable ServerState salvage() {
    if (changing) {
      return null;
    }
    closeRound();
    return server.state();
  }

  /** Takes no more pushes, and applies those of an open round. */
  public void closeRound() {
    ended = true;
    if (!server.atRest()) {
      // Nobody will complete the open round. Without workers to wait for, its pushes are applied.
      port.history().turn();
      View nobody = new View(PeerId.SERVER, 1, generation, new TreeSet<>());
      handle(new Event.PeersChanged(nobody, setup.now()));
    }
    new HeldBack(server).withdrawAll(effects);
  }

  @Override
  public boolean ended() {
    return ended;
  }

  @Override
  public ServerState last() {
    return server.state();
  }

  @Override
  public void close() {
    port.history().serverGone();
    server.close();
  }

  /** Turns the participant's effects into frames, timers and records. */
  private final class ServerEffects implements Effects {
    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof KeyMessage keys) {
        Header h = keys.header();
        workers.tell(
            to,
            new WorkerMessage.Keys(
                h.run(),
                h.sequence(),
                h.generation(),
                h.version(),
                h.round(),
                keys.topic().name(),
                keys.values()));
        return;
      }
      if (!(message instanceof Update update)) {
        throw new IllegalStateException("a server sends models only, not " + message);
      }
      RegisteredWorker worker = workers.find(to);
      if (worker == null) {
        update.discard();
        return;
      }
      if (update instanceof DirectShare) {
        // The exchange copes with a loss.
        port.send(worker.endpoint(), TensorPort.directOf(to), update, _ -> {});
        return;
      }
      CrashInjection.reached(CrashInjection.ANSWERING);
      answered.add(to);
      port.send(
          worker.endpoint(),
          to,
          update,
          why -> context.getSystem().log().warn("model for {} not sent: {}", to, why));
    }

    @Override
    public void load(FlatVector parameters) {
      throw new IllegalStateException("a server does not train");
    }

    @Override
    public void train(long round, TrainOrder order) {
      throw new IllegalStateException("a server does not train");
    }

    @Override
    public Lease lease() {
      return port.lease();
    }

    @Override
    public void setTimer(String timer, double seconds) {
      timers.start(timer, new ServerMessage.TimerDue(timer), seconds);
    }

    @Override
    public void cancelTimer(String timer) {
      timers.cancel(timer);
    }

    @Override
    public void decided(Decision decision) {
      if (decision instanceof Decision.Applied) {
        CrashInjection.reached(CrashInjection.APPLIED);
        setup.monitor().exchanged(port.pushBytes(), port.answerBytes());
      }
      setup.monitor().decided(setup.now(), decision);
      port.history().decided(decision);
      switch (decision) {
        case Decision.Joined j -> {
          context.getLog().info("{}", decision);
          // The sender left while its message was in flight; nothing else would remove it.
          unregisteredJoined |= workers.find(j.worker()) == null;
        }
        case Decision.Left l -> context.getLog().info("{}", decision);
        case Decision.Refused r ->
            context
                .getLog()
                .warn(
                    "{} refused: {} ({})", r.header().sender(), r.reason().sentence(), r.detail());
        default -> {}
      }
    }
  }
}
