package org.estafette.actor.region;

import akka.actor.typed.javadsl.ActorContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.ServerExchange;
import org.estafette.actor.worker.ServerRegistration;
import org.estafette.actor.worker.WorkerInbox;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.region.RegionServer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.transport.Traffic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives a {@link RegionServer} for as long as one registration with the run lasts. Used by the
 * thread of the {@link RegionActor}.
 */
final class RegionExchange implements AutoCloseable {
  private final Logger log;
  private final RegionSetup setup;
  private final TensorPort port;
  private final WorkerMessage.Registered registered;
  private final PeerId self;
  private final ServerRegistration run;
  private final PausableTimers<WorkerMessage> timers;
  private final DoubleSupplier clock;
  private final Consumer<Update> sink;
  private final Consumer<String> notSent;
  private final @Nullable PushEncoder encoder;
  private final RegionServer server;
  private final RegionReports reports;
  private final Effects effects = new RegionEffects();
  private final Map<PeerId, WorkerMessage.Address> members = new HashMap<>();
  private final AtomicReference<Traffic.Count> traffic = new AtomicReference<>(Traffic.Count.NONE);

  /** When the newest message to the main server was sent. */
  private double askedAt;

  RegionExchange(
      ActorContext<WorkerMessage> context,
      RegionSetup setup,
      WorkerMessage.Registered registered,
      ServerRegistration run,
      PausableTimers<WorkerMessage> timers,
      WorkerInbox inbox,
      DoubleSupplier clock) {
    this.log = context.getLog();
    this.setup = setup;
    this.port = setup.port();
    this.registered = registered;
    this.self = PeerId.worker(registered.slot());
    this.run = run;
    this.timers = timers;
    this.clock = clock;
    this.sink = update -> inbox.add(new WorkerMessage.Arrived(update));
    var actor = context.getSelf();
    this.notSent = why -> actor.tell(new WorkerMessage.NotSent(why));
    this.encoder = setup.encoders().newEncoder();
    if (encoder != null && !encoder.agree(registered.codecs())) {
      log.warn(
          "{}: the main server does not support codec {}: pushes are sent uncompressed",
          setup.key(),
          encoder.encoding());
    }
    this.server = setup.regions().inCluster(setup.run(), self.subserver(), timeout(), encoder);
    this.reports = new RegionReports(self, registered.incarnation());
  }

  WorkerMessage.Registered registered() {
    return registered;
  }

  void start() {
    port.traffic().register(self, traffic);
    port.register(self, sink);
    port.register(TensorPort.serverOf(self), sink);
    rateLink();
    tell(new Event.Started(view(), now()));
  }

  private void rateLink() {
    if (encoder != null) {
      encoder.link(port.bytesPerSecond(registered.server()));
    }
  }

  @SuppressWarnings("NullAway") // The checker misses @Nullable on a nested type of another module.
  void on(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.LiveWorkers m -> onMembers(m.live());
      case WorkerMessage.NeighbourPull m when m.slot() >= 0 && isMember(m.header()) ->
          tell(new Event.Received(new Pull(m.header(), m.secondsPerStep(), m.round() != 0), now()));
      case WorkerMessage.Ping m -> {
        Traffic.Count count = Objects.requireNonNull(traffic.get());
        run.tell(
            new ServerMessage.LinkReport(
                self.slot(),
                registered.incarnation(),
                m.stamp(),
                count.sent(),
                count.received(),
                count.codec(),
                null,
                null));
      }
      case WorkerMessage.NotSent m ->
          log.warn(
              "{}: a tensor was not sent, and will be asked for again: {}",
              setup.key(),
              m.reason());
      default -> {}
    }
  }

  private void onMembers(List<WorkerMessage.Address> live) {
    List<WorkerMessage.Address> before = List.copyOf(members.values());
    if (!live.isEmpty() && live.size() == before.size() && before.containsAll(live)) {
      return; // The run repeats the list in case it was lost.
    }
    members.clear();
    live.forEach(worker -> members.put(PeerId.worker(worker.slot()), worker));
    for (WorkerMessage.Address former : before) {
      // The streams to this node and to the coordinator's have other users.
      if (live.stream().noneMatch(worker -> worker.endpoint().equals(former.endpoint()))
          && !former.endpoint().equals(port.endpoint())
          && !former.endpoint().equals(registered.server())) {
        port.forget(former.endpoint());
      }
    }
    tell(new Event.PeersChanged(view(), now()));
    if (live.isEmpty()) {
      flush();
    }
  }

  /** A push for a former server of the region has an incarnation that this one never hears of. */
  private boolean isMember(Header h) {
    WorkerMessage.Address member = members.get(h.sender());
    return member != null && member.incarnation() == h.incarnation();
  }

  void received(Update update) {
    if (update instanceof GlobalModel) {
      rateLink();
    } else if (!isMember(update.header())) {
      update.discard();
      return;
    }
    tell(new Event.Received(update, now()));
  }

  void timerFired(String timer) {
    // Asking again while tensors are still in transit would fill the slow link with copies.
    double left = askedAt + timeout() + port.exchangeSeconds() - now();
    if (timer.equals(LocalSgdWorker.TIMEOUT) && port.exchangeSeconds() > 1 && left > 0) {
      effects.setTimer(timer, Math.min(left, timeout()));
    } else {
      tell(new Event.TimerFired(timer, now()));
    }
  }

  /** Pushes what the region has trained, and takes no more pushes. */
  void flush() {
    server.flush(now(), effects);
  }

  boolean flushed() {
    return server.flushed();
  }

  /** Tells the run what has happened in the region since the last report. */
  void report() {
    RegionReport report = reports.take();
    if (report != null) {
      run.tell(report);
    }
  }

  private void tell(Event event) {
    server.on(event, effects);
    if (reports.full()) {
      report();
    }
  }

  private View view() {
    return new View(
        self, registered.incarnation(), registered.generation(), new TreeSet<>(members.keySet()));
  }

  private double timeout() {
    return setup.config().workers().timeout().toNanos() / 1e9;
  }

  private double now() {
    return clock.getAsDouble();
  }

  @Override
  public void close() {
    port.unregister(TensorPort.serverOf(self), sink);
    port.unregister(self, sink);
    port.traffic().unregister(self, traffic);
    server.close();
  }

  private final class RegionEffects implements Effects {
    @Override
    public void send(PeerId to, Message message) {
      if (to.isServer()) {
        toMainServer(message);
      } else if (message instanceof Update answer) {
        WorkerMessage.Address worker = members.get(to);
        if (worker == null) {
          answer.discard();
        } else {
          port.send(worker.endpoint(), to, answer, notSent);
        }
      }
    }

    private void toMainServer(Message message) {
      askedAt = now();
      if (message instanceof Pull pull) {
        run.tell(ServerExchange.request(pull));
      } else if (message instanceof Update push) {
        reports.pushed(push.header().round());
        report(); // This push may end the run.
        port.send(registered.server(), PeerId.SERVER, push, notSent);
      }
    }

    @Override
    public void load(FlatVector parameters) {
      throw new IllegalStateException("a region's server does not train");
    }

    @Override
    public void train(long round, TrainOrder order) {
      throw new IllegalStateException("a region's server does not train");
    }

    @Override
    public Lease lease() {
      return port.lease();
    }

    @Override
    public void setTimer(String timer, double seconds) {
      timers.start(timer, new WorkerMessage.TimerDue(timer), seconds);
    }

    @Override
    public void cancelTimer(String timer) {
      timers.cancel(timer);
    }

    @Override
    public void decided(Decision decision) {
      log.debug("{}: {}", setup.key(), decision);
      reports.add(decision);
    }
  }
}
