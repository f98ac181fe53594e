package org.estafette.actor.region;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.ModelSource;
import org.estafette.actor.server.RunActor;
import org.estafette.actor.server.ServerDriver;
import org.estafette.actor.server.WorkerRegistry;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.UnpushedSteps;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The model of a run with regions. Only the regions' servers are workers of its {@link
 * ServerDriver}. All other workers register with the run as usual, which pauses and dismisses them,
 * but they are given their region's server as the address for tensors.
 *
 * <p>A region takes part while it has both a server and a worker. Without a worker, its server
 * would hold a share of the budget for ever, so it then pushes what it has, and leaves. Whoever
 * cannot take part waits, and so does a second server, which thereby stands by for the first.
 */
public final class RegionDriver implements ModelSource {
  /** The most registrations that are kept; further workers register again every few seconds. */
  private static final int MAX_WAITING = 4096;

  /** Ticks after which a registration that was not repeated is forgotten: about three repeats. */
  private static final int WAITING_TICKS = 5;

  /** Ticks for which a worker is asked to register again: as long as it looks for a lost run. */
  private static final int REMINDER_TICKS = 60;

  private final Logger log;
  private final RunActor.Setup setup;
  private final WorkerRegistry workers;
  private final ModelSource.Run run;
  private final ServerDriver global;
  private final Map<String, Region> regions = new LinkedHashMap<>();

  /** The region of the registration that was admitted last. */
  private @Nullable Region admitted;

  /** By key, the workers that were sent away and have not registered since. */
  private final Map<String, Away> away = new HashMap<>();

  private long ticks;
  private boolean changed = true;
  private boolean ending;

  private record Waiting(ServerMessage.Register registration, long tick) {}

  private record Away(RegisteredWorker worker, long tick) {}

  private static final class Region {
    final String name;
    final PeerId id;
    final Map<PeerId, RegisteredWorker> members = new TreeMap<>();

    /** The servers that wait, by key, in the order in which they were last heard. */
    final SequencedMap<String, Waiting> waitingServers = new LinkedHashMap<>();

    final Map<String, Waiting> waitingWorkers = new LinkedHashMap<>();

    boolean pushed;

    Region(String name, PeerId id) {
      this.name = name;
      this.id = id;
    }
  }

  public RegionDriver(ModelSource.Setup from, List<String> names) {
    this.log = from.context().getLog();
    this.setup = from.actor();
    this.workers = from.workers();
    this.run = from.run();
    this.global = new ServerDriver(from);
    for (String name : names) {
      regions.put(name, new Region(name, PeerId.subserver(regions.size())));
    }
  }

  @Override
  public void start() {
    global.start();
  }

  @Override
  public boolean admits(ServerMessage.Register m) {
    RegionRole role = RegionRole.of(m);
    Region region = role == null ? null : regions.get(role.name());
    if (role == null || region == null) {
      // A node checks its region before it gets here.
      m.worker().tell(new WorkerMessage.RunOver("it admits only workers of " + regions.keySet()));
      return false;
    }
    RegisteredWorker server = workers.find(region.id);
    boolean now =
        !role.server()
            ? server != null
            : server != null ? server.key().equals(m.key()) : !region.waitingWorkers.isEmpty();
    Map<String, Waiting> waiting = role.server() ? region.waitingServers : region.waitingWorkers;
    waiting.remove(m.key());
    away.remove(m.key());
    if (now) {
      admitted = region;
    } else if (waiting.size() < MAX_WAITING) {
      waiting.put(m.key(), new Waiting(m, ticks));
    }
    changed = true;
    return now;
  }

  @Override
  public @Nullable PeerId slot(ServerMessage.Register m) {
    return Objects.requireNonNull(RegionRole.of(m)).server()
        ? Objects.requireNonNull(admitted).id
        : null;
  }

  @Override
  public void welcome(RegisteredWorker worker) {
    Region region = Objects.requireNonNull(admitted);
    if (worker.id().isSubserver()) {
      global.welcome(worker);
      return;
    }
    region.members.put(worker.id(), worker);
    long generation = setup.start().generation();
    setup.live().exchanges(worker.id().toString(), List.of(region.id.toString()), generation);
    RegisteredWorker server = Objects.requireNonNull(workers.find(region.id));
    worker.tell(
        new WorkerMessage.Registered(
            worker.id().slot(), worker.incarnation(), generation, server.endpoint(), List.of()));
  }

  @Override
  public void joined(RegisteredWorker worker) {
    if (!worker.id().isSubserver()) {
      setup.monitor().decided(setup.now(), new Decision.Joined(worker.id(), worker.incarnation()));
    }
  }

  @Override
  public void left(RegisteredWorker worker) {
    if (ending) {
      return;
    }
    changed = true;
    for (Region region : regions.values()) {
      if (region.id.equals(worker.id())) {
        global.left(worker);
        for (RegisteredWorker member : List.copyOf(region.members.values())) {
          sendAway(member, "region " + region.name + " has lost its server");
        }
      } else if (region.members.remove(worker.id()) != null) {
        Decision left = new Decision.Left(worker.id(), worker.incarnation(), 0);
        setup.monitor().decided(setup.now(), left);
        tellMembers(region);
      }
    }
  }

  /**
   * Sends a worker away. The worker registers again, and then waits until its region is complete.
   */
  private void sendAway(RegisteredWorker worker, String why) {
    run.sendAway(worker, why);
    away.put(worker.key(), new Away(worker, ticks));
    worker.tell(new WorkerMessage.RegisterAgain());
  }

  /**
   * Repeats what may have been lost. It does not wait to be asked: a server without workers is
   * silent, and a worker may only ever repeat its push to a server that is gone.
   */
  @Override
  public void tick() {
    if (ending) {
      return;
    }
    ticks++;
    for (Region region : regions.values()) {
      changed |= region.waitingServers.values().removeIf(this::expired);
      changed |= region.waitingWorkers.values().removeIf(this::expired);
      tellMembers(region);
    }
    away.values().stream()
        .filter(a -> ticks - a.tick() <= REMINDER_TICKS)
        .forEach(a -> a.worker().tell(new WorkerMessage.RegisterAgain()));
  }

  private boolean expired(Waiting waiting) {
    return ticks - waiting.tick() > WAITING_TICKS;
  }

  private void tellMembers(Region region) {
    RegisteredWorker server = workers.find(region.id);
    if (server != null) {
      List<WorkerMessage.Address> live =
          region.members.values().stream()
              .map(w ->
                  new WorkerMessage.Address(
                      w.id().slot(), w.incarnation(), w.actor(), w.endpoint()))
              .toList();
      server.tell(new WorkerMessage.LiveWorkers(setup.start().generation(), live));
    }
  }

  @Override
  public void advance() {
    if (!changed || ending) {
      return;
    }
    List<String> awaited = new ArrayList<>();
    for (Region region : regions.values()) {
      complete(region);
      if (workers.find(region.id) == null) {
        awaited.add(
            "region "
                + region.name
                + (region.waitingServers.isEmpty()
                    ? " waits for a node with --region-server "
                    : " waits for a node with --region ")
                + region.name);
      }
    }
    setup.live().awaiting(String.join("; ", awaited));
    changed = false;
  }

  /** Admits those who wait if the region can take part. */
  private void complete(Region region) {
    if (workers.find(region.id) == null
        && !region.waitingWorkers.isEmpty()
        && !region.waitingServers.isEmpty()) {
      // The one that was heard last is the least likely to have left.
      run.register(region.waitingServers.lastEntry().getValue().registration());
    }
    if (workers.find(region.id) != null) {
      List.copyOf(region.waitingWorkers.values()).forEach(w -> run.register(w.registration()));
    }
  }

  @Override
  public void on(ServerMessage message) {
    switch (message) {
      case ServerMessage.PullRequest m when !new PeerId(m.slot()).isSubserver() -> forward(m);
      case RegionReport m -> record(m);
      case ServerMessage.Deliver m when m.update() instanceof PseudoGradient push -> {
        regions.values().forEach(r -> r.pushed |= r.id.equals(push.header().sender()));
        global.on(m);
      }
      default -> global.on(message);
    }
  }

  /** A worker pulls only at its start and after a mishap, so the detour costs next to nothing. */
  private void forward(ServerMessage.PullRequest m) {
    away.values().stream()
        .map(Away::worker)
        .filter(w -> w.id().slot() == m.slot() && w.incarnation() == m.incarnation())
        .forEach(w -> w.tell(new WorkerMessage.RegisterAgain()));
    for (Region region : regions.values()) {
      RegisteredWorker server = workers.find(region.id);
      if (server != null && region.members.containsKey(new PeerId(m.slot()))) {
        tellMembers(region); // With each pull, so that a lost list is made up for.
        server.tell(
            new WorkerMessage.NeighbourPull(
                m.run(),
                m.slot(),
                m.incarnation(),
                m.sequence(),
                m.generation(),
                m.version(),
                m.diverged(),
                m.secondsPerStep()));
      }
    }
  }

  private void record(RegionReport m) {
    Region region =
        regions.values().stream().filter(r -> r.id.slot() == m.slot()).findFirst().orElse(null);
    if (region == null || !workers.holds(region.id, m.incarnation())) {
      return;
    }
    for (RegionReport.Push p : m.pushes()) {
      RegisteredWorker worker = region.members.get(new PeerId(p.worker()));
      if (worker == null) {
        continue;
      }
      Header h =
          new Header(setup.start().run(), worker.id(), worker.incarnation(), 0, 0, 0, p.round());
      if (p.refusal() != null) {
        setup.monitor().decided(setup.now(), new Decision.Refused(h, p.refusal(), p.detail()));
      } else {
        RoundReport report = new RoundReport(p.steps(), p.tokens(), p.seconds(), p.meanLoss(), 0);
        var applied =
            new Decision.Applied(h, report, Math.max(0, p.staleness()), p.weight(), 0, false);
        setup.monitor().appliedBySubserver(setup.now(), applied);
      }
    }
    for (RegionReport.Note note : m.notes()) {
      PeerId worker = new PeerId(note.worker());
      if (region.members.containsKey(worker)) {
        var event =
            new Metric.WorkerEvent(setup.now(), worker.toString(), note.kind(), note.text());
        setup.monitor().workers().noted(event);
      }
    }
    ServerMessage.OpenRound open = m.open();
    var steps = new UnpushedSteps(open.steps(), open.tokens(), open.meanLoss(), setup.now());
    setup.monitor().stepped(region.id, open.round(), steps);
  }

  @Override
  public boolean finished() {
    return global.finished();
  }

  @Override
  public long tokens() {
    return global.tokens();
  }

  @Override
  public void budget(long tokens) {
    global.budget(tokens);
  }

  @Override
  public Reply release(ServerMessage.ReleaseWorker request) {
    PeerId worker = PeerId.named(request.worker()).orElse(null);
    return worker == null || worker.isSubserver()
        ? global.release(request)
        : new Reply.Conflict(
            worker
                + " is judged by its region's server, which takes no commands (expected region-N);"
                + " a quarantine ends there after guard.probation good pushes");
  }

  @Override
  public boolean atRest() {
    return global.atRest();
  }

  @Override
  public ServerState current(boolean now) {
    return global.current(now);
  }

  @Override
  public Lease hold(FlatVector vector) {
    return global.hold(vector);
  }

  @Override
  public void end(RunEnd end) {
    ending = true;
    global.end(end);
    WorkerMessage over = new WorkerMessage.RunOver(end.reason());
    for (Region region : regions.values()) {
      region.waitingServers.values().forEach(w -> w.registration().worker().tell(over));
      region.waitingWorkers.values().forEach(w -> w.registration().worker().tell(over));
      // A run that was resumed at its end has admitted nobody.
      if (!region.pushed && admitted != null) {
        setup.monitor().gaps().awaited(List.of(List.of(region.id)), 0);
        log.warn(
            "region {} has pushed nothing since the run started or resumed, so the model has not"
                + " learned from its shards; workers.await-nodes waits for its nodes, and a lower"
                + " regions.pushes makes it push sooner",
            region.name);
      }
    }
  }

  @Override
  public boolean ended() {
    return global.ended();
  }

  @Override
  public ServerState last() {
    return global.last();
  }

  @Override
  public @Nullable ServerState salvage() {
    return global.salvage();
  }

  @Override
  public void close() {
    global.close();
  }
}
