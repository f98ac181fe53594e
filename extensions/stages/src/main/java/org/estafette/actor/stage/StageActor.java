package org.estafette.actor.stage;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The actor of a stage host. Like a worker's, it stops when the run is over, fails if the host
 * cannot go on, and replaces a host that a fault has killed.
 */
public final class StageActor extends AbstractBehavior<StageActor.Message> {
  private static final Duration TICK = Duration.ofSeconds(1);

  sealed interface Message {}

  private record Start() implements Message {}

  private record Tick() implements Message {}

  private record Leave() implements Message {}

  private record Ended(@Nullable Throwable failure) implements Message {}

  private final TimerScheduler<Message> timers;
  private final StageSetup setup;
  private final StageProgress progress;
  private @Nullable StageHost host;

  /**
   * Starts a stage host, and watches it.
   *
   * @return asks it to leave after its chain's round
   */
  public static Runnable spawn(ActorContext<?> context, StageSetup setup) {
    ActorRef<Message> actor =
        context.spawn(
            Behaviors.<Message>setup(c -> Behaviors.withTimers(t -> new StageActor(c, t, setup))),
            setup.key());
    context.watch(actor);
    actor.tell(new Start());
    return () -> actor.tell(new Leave());
  }

  private StageActor(
      ActorContext<Message> context, TimerScheduler<Message> timers, StageSetup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.progress = new StageProgress(setup.notices(), setup.listener()::hosting, System::nanoTime);
    timers.startTimerWithFixedDelay(new Tick(), TICK);
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(PostStop.class, s -> onPostStop())
        .build();
  }

  private Behavior<Message> on(Message message) {
    StageHost current = host;
    switch (message) {
      case Start _ -> {
        host = new StageHost(setup, progress);
        // Akka cannot log a piped null that arrives after this actor has stopped.
        getContext()
            .pipeToSelf(
                host.start(getContext().getSystem()),
                (failure, e) -> new Ended(e == null ? failure.orElse(null) : e));
      }
      case Tick _ when current != null -> current.tick();
      case Tick _ -> {}
      case Leave _ when current != null -> current.leave();
      case Leave _ -> {
        return Behaviors.stopped();
      }
      case Ended m -> {
        if (current != null) {
          current.tick();
        }
        host = null;
        return ended(m.failure());
      }
    }
    return this;
  }

  private Behavior<Message> ended(@Nullable Throwable failure) {
    if (failure instanceof StageHost.Killed killed && Double.isFinite(killed.downtime)) {
      timers.startSingleTimer(new Start(), Duration.ofNanos((long) (killed.downtime * 1e9)));
      return this;
    }
    if (failure == null || failure instanceof StageHost.Killed) {
      return Behaviors.stopped();
    }
    throw failure instanceof RuntimeException e
        ? e
        : new IllegalStateException(setup.key() + " cannot train: " + failure, failure);
  }

  private Behavior<Message> onPostStop() {
    if (host != null) {
      host.leaveNow();
    }
    progress.ended();
    return this;
  }
}
