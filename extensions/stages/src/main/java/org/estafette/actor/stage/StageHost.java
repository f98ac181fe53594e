package org.estafette.actor.stage;

import akka.actor.typed.ActorSystem;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.host.Host;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.fault.Fault;
import org.estafette.notice.Require;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * One life of a stage host: it takes the layers that the coordinator gives it, passes packets to
 * its thread, and reports. Thread-safe.
 */
final class StageHost implements Host.Listener, StageThread.Listener {
  private final StageSetup setup;
  private final StageThread thread;
  private final StageProgress progress;
  private final HangWatch watch;
  private final CompletableFuture<Host> host = new CompletableFuture<>();

  /** Null while the host has no number. */
  private @Nullable PacketSender sender;

  private int number;
  private long chain = Signal.NO_CHAIN;
  private boolean loaded;
  private @Nullable LayerRange held;
  private boolean leaving;
  private volatile boolean left;
  private volatile @Nullable Throwable failure;

  /** Ends a host as a crash would. */
  static final class Killed extends RuntimeException {
    /** Seconds until its replacement starts; infinite for none. */
    final double downtime;

    Killed(double downtime) {
      super("it was killed by a fault", null, false, false);
      this.downtime = downtime;
    }
  }

  StageHost(StageSetup setup, StageProgress progress) {
    this.setup = setup;
    this.progress = progress;
    this.thread = new StageThread("estafette-" + setup.key(), setup.parts(), this);
    this.watch = new HangWatch(ChainsActor.timeout(setup.parts().config()), thread::processorTime);
  }

  /** Returns what is completed when the host has ended: with its failure, or else empty. */
  CompletableFuture<Optional<Throwable>> start(ActorSystem<?> system) {
    setup.threads().start(thread);
    Host started = Host.start(system, setup.port(), setup.host(), this);
    host.complete(started);
    return started
        .ended()
        .handle((reason, cause) -> {
          thread.end();
          if (reason != null && !left) {
            WorkerSpawner.announce(system, reason);
          }
          Throwable seen = cause instanceof CompletionException ? cause.getCause() : cause;
          return Optional.ofNullable(seen).map(e -> Objects.requireNonNullElse(failure, e));
        });
  }

  /** Leaves when its chain has submitted its round. */
  synchronized void leave() {
    leaving = true;
    if (chain == Signal.NO_CHAIN) {
      leaveNow();
    } else {
      report();
    }
  }

  void leaveNow() {
    left = true;
    host.join().leave();
  }

  /** To be called every second. */
  synchronized void tick() {
    boolean hung = watch.hangs();
    watch.tick(thread.occupied(), thread.progress());
    if (watch.hangs() && !hung) {
      progress.hangs(watch.still());
    } else if (hung && !watch.hangs()) {
      progress.recovered();
    }
    report();
    progress.update(thread.tokens(), loaded ? thread.busy.share() : Double.NaN);
  }

  private void report() {
    if (sender != null && !thread.faults.frozen()) {
      Signal report =
          new Signal.Report(
              loaded ? chain : Signal.NO_CHAIN,
              held,
              thread.progress(),
              activity(),
              loaded ? thread.busy.share() : Double.NaN,
              leaving);
      sender.send(PacketSender.COORDINATOR, report.packet());
    }
  }

  private Signal.Activity activity() {
    if (watch.hangs()) {
      return Signal.Activity.HANGING;
    }
    return thread.busy.working() ? Signal.Activity.COMPUTING : Signal.Activity.WAITING;
  }

  @Override
  public synchronized void registered(int given, PacketSender through) {
    number = given;
    sender = through;
    progress.registered(setup.facts().route());
    report();
  }

  @Override
  public void packet(int from, Packet packet) {
    if (ChainPlan.idOf(packet).isPresent()) {
      thread.arrived(from, packet);
    } else if (from == PacketSender.COORDINATOR) {
      on(Signal.of(packet));
    } else {
      packet.close();
    }
  }

  private synchronized void on(Signal signal) {
    if (signal instanceof Signal.Load(ChainPlan plan, boolean recompute) && sender != null) {
      int index = plan.stageOn(number);
      Require.argument(
          index >= 0,
          "the coordinator has sent a chain without this host (expected it to be a stage)");
      chain = plan.id();
      loaded = false;
      held = plan.stages().get(index).layers();
      progress.loading(index, plan.size(), held);
      thread.load(plan, index, recompute, sender);
    } else if (signal instanceof Signal.Release) {
      release();
    }
  }

  private void release() {
    chain = Signal.NO_CHAIN;
    loaded = false;
    thread.release();
    progress.released();
    if (leaving) {
      leaveNow();
    }
  }

  @Override
  public synchronized void coordinatorLost(String why) {
    sender = null;
    release();
    progress.lost(PlainText.line(why, PlainText.REASON));
  }

  @Override
  public void fault(Fault fault) {
    if (fault instanceof Fault.OfPart(_, _, Fault.Kill kill)) {
      failed(new Killed(kill.downtime()));
    } else if (fault instanceof Fault.OfPart ofStage) {
      thread.faults.begin(ofStage.fault());
    }
  }

  @Override
  public synchronized void loaded(ChainPlan plan) {
    if (plan.id() == chain) {
      loaded = true;
      progress.loaded();
      report();
    }
  }

  @Override
  public synchronized void broken(ChainPlan plan, String why) {
    if (sender != null) {
      sender.send(PacketSender.COORDINATOR, new Signal.Broken(plan.id(), why).packet());
    }
  }

  @Override
  public void failed(Throwable cause) {
    String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    Throwable reported =
        cause instanceof IOException
            ? JoinException.temporary(
                "cannot get its layers: " + why + "; the next join goes on where this one stopped")
            : cause;
    failure = reported;
    host.join().fail(Objects.requireNonNullElse(reported.getMessage(), why));
  }
}
