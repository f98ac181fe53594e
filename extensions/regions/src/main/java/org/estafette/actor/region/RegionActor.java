package org.estafette.actor.region;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.ServerRegistration;
import org.estafette.actor.worker.WorkerInbox;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.notice.Notice;
import org.estafette.training.run.PausableClock;
import org.jspecify.annotations.Nullable;

/**
 * The actor of a region's server. To the run it is a worker, which registers, pauses and leaves.
 * Each registration gets a new {@link RegionExchange}, which starts from the global model.
 */
public final class RegionActor extends AbstractBehavior<WorkerMessage> {
  private static final String REPORT = "report";
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private final RegionSetup setup;
  private final PausableClock clock = new PausableClock(0);
  private final PausableTimers<WorkerMessage> pausable;
  private final WorkerInbox inbox;
  private final ServerRegistration run;

  private @Nullable RegionExchange exchange;

  /** The registration that this server gave up last. */
  private WorkerMessage.@Nullable Registered givenUp;

  /** The generation of the newest main server that has registered this one. */
  private long generation;

  /** Number of the latest pause. */
  private long pause;

  private boolean leaving;

  /** Starts the server, which is neither watched nor replaced. */
  public static ActorRef<WorkerMessage> start(ActorContext<?> parent, RegionSetup setup) {
    Behavior<WorkerMessage> server =
        Actors.withTimers((context, timers) -> new RegionActor(context, timers, setup));
    return parent.spawn(server, setup.key());
  }

  private RegionActor(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      RegionSetup setup) {
    super(context);
    this.setup = setup;
    this.pausable = new PausableTimers<>(timers, clock);
    this.inbox = new WorkerInbox(context.getSelf());
    this.run =
        new ServerRegistration(
            context,
            timers,
            setup.key(),
            setup.config(),
            setup.port(),
            setup.facts(),
            new RegionRole(setup.name(), true).text());
    run.ready(false);
    timers.startTimerWithFixedDelay(REPORT, new WorkerMessage.TimerDue(REPORT), REPORT_INTERVAL);
  }

  @Override
  public Receive<WorkerMessage> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(PostStop.class, s -> onPostStop())
        .build();
  }

  private Behavior<WorkerMessage> on(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.RunOver m -> {
        WorkerSpawner.announce(getContext().getSystem(), m.reason());
        return Behaviors.stopped();
      }
      case WorkerMessage.Replaced m -> {
        setup
            .notices()
            .accept(Notice.labelled("region", WorkerMessage.Replaced.explain(setup.key())));
        return Behaviors.stopped();
      }
      case WorkerMessage.Stop m -> onStop();
      case WorkerMessage.Servers m -> run.onServers(m);
      case WorkerMessage.Registered m -> onRegistered(m);

      case WorkerMessage.Waiting m -> onWaiting();
      case WorkerMessage.TimerDue m -> onTimer(m.timer());
      case WorkerMessage.Pause m -> onPause(m.pause());
      case WorkerMessage.Resume m -> {
        if (m.pause() >= pause) {
          pausable.resume();
        }
      }
      default -> {
        if (exchange != null) {
          exchange.on(message);
        }
      }
    }
    if (exchange != null && exchange.flushed()) {
      deregister();
      if (!leaving) {
        run.register(); // To wait for a worker.
      }
    }
    return leaving && exchange == null ? Behaviors.stopped() : this;
  }

  private void deregister() {
    if (exchange != null) {
      exchange.report();
      WorkerMessage.Registered self = exchange.registered();
      run.tell(new ServerMessage.Deregister(self.slot(), self.incarnation(), null));
      givenUp = self;
      end();
    }
  }

  private void onRegistered(WorkerMessage.Registered m) {
    if (m.generation() < generation) {
      return; // That server has been replaced.
    }
    if (m.equals(givenUp)) {
      // The run has missed that. An incarnation cannot begin twice, so this one keeps registering.
      run.tell(new ServerMessage.Deregister(m.slot(), m.incarnation(), null));
      return;
    }
    run.confirmed();
    if (exchange != null && exchange.registered().equals(m)) {
      return; // The answer to a repeated registration.
    }
    end();
    if (m.generation() > generation) {
      pause = 0; // Each main server counts its own pauses.
      pausable.resume();
    }
    generation = m.generation();
    setup.notices().accept(Notice.labelled("region", "this node is the server of " + setup.name()));
    exchange = new RegionExchange(getContext(), setup, m, run, pausable, inbox, clock);
    exchange.start();
  }

  private void onWaiting() {
    if (inbox.poll() instanceof WorkerMessage.Arrived arrived) {
      if (exchange == null) {
        arrived.update().discard();
      } else {
        exchange.received(arrived.update());
      }
    }
  }

  private void onTimer(String timer) {
    if (timer.equals(REPORT)) {
      report();
    } else if (!run.due(timer) && exchange != null) {
      pausable.fired(timer);
      exchange.timerFired(timer);
    }
  }

  private void onPause(long number) {
    if (number > pause) {
      pause = number;
      pausable.pause();
      report();
    }
  }

  /** A pause is reported again and again, so that the run notices a lost resume message. */
  private void report() {
    if (exchange != null) {
      exchange.report();
      if (pausable.paused()) {
        WorkerMessage.Registered self = exchange.registered();
        run.tell(new ServerMessage.WorkerPaused(self.slot(), self.incarnation(), pause));
      }
    }
  }

  /** Leaves when the main server has what the region has trained so far. */
  private void onStop() {
    leaving = true;
    if (exchange != null) {
      exchange.flush();
    }
  }

  private void end() {
    if (exchange != null) {
      exchange.close();
      exchange = null;
      pausable.cancelAll();
    }
  }

  private Behavior<WorkerMessage> onPostStop() {
    if (leaving) {
      deregister(); // The node stopped waiting for the last answer.
    } else if (exchange != null) {
      exchange.close();
    }
    inbox.close();
    return this;
  }
}
