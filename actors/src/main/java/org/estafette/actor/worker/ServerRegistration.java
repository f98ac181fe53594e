package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import org.estafette.actor.control.Actors;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * Finds the run's actor and registers the worker there. Fails if the actor cannot be reached for
 * too long. Used by the worker's actor.
 */
public final class ServerRegistration {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);
  private static final String REGISTER = "register";
  // Longer than any partition that the cluster survives. Without the run's actor there is nothing
  // to train for.
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String LOST = "lost";

  private final ActorContext<WorkerMessage> context;
  private final TimerScheduler<WorkerMessage> timers;
  private final String key;
  private final RunConfig config;
  private final TensorPort port;
  private final NodeFacts facts;
  private final @Nullable String role;
  private @Nullable ActorRef<ServerMessage> server;
  private boolean ready;
  private boolean wantsModel;

  public ServerRegistration(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      String key,
      RunConfig config,
      TensorPort port,
      NodeFacts facts,
      @Nullable String role) {
    this.context = context;
    this.timers = timers;
    this.key = key;
    this.config = config;
    this.port = port;
    this.facts = facts;
    this.role = role;
    Actors.followService(context, ServerMessage.KEY, WorkerMessage.Servers::new);
  }

  public void onServers(WorkerMessage.Servers m) {
    ActorRef<ServerMessage> found = m.reachable().stream().findFirst().orElse(null);
    ActorRef<ServerMessage> before = server;
    if (found != null) {
      timers.cancel(LOST);
    } else if (server != null) {
      timers.startSingleTimer(LOST, new WorkerMessage.TimerDue(LOST), timeout());
    }
    server = found;
    if (found != null && !found.equals(before)) {
      context.getLog().debug("{} found the run at {}", key, found.path());
      register();
    }
  }

  /** A guest's workers must outlast a lost link, whereas a member starts new ones on rejoining. */
  private Duration timeout() {
    Duration rejoin = config.network().cluster().rejoinWithin();
    return port.isGuest() && rejoin.compareTo(TIMEOUT) > 0 ? rejoin : TIMEOUT;
  }

  /** Registers the worker, now that its model is loaded. */
  public void ready(boolean scriptWantsModel) {
    wantsModel = scriptWantsModel;
    ready = true;
    register();
  }

  /** Registers the worker, repeatedly until {@link #confirmed}. */
  public void register() {
    if (server == null || !ready) {
      return;
    }
    server.tell(
        new ServerMessage.Register(
            key, context.getSelf(), port.endpoint(), wantsModel, facts, role));
    timers.startSingleTimer(REGISTER, new WorkerMessage.TimerDue(REGISTER), RETRY_INTERVAL);
  }

  public void confirmed() {
    timers.cancel(REGISTER);
  }

  boolean loaded() {
    return ready;
  }

  /** Whether the run's actor can be reached and has confirmed the last registration. */
  boolean registered() {
    return ready && server != null && !timers.isTimerActive(REGISTER);
  }

  /** Sends a message to the run's actor; drops it if the actor is unreachable. */
  public void tell(ServerMessage message) {
    if (server != null) {
      server.tell(message);
    }
  }

  /**
   * Handles a timer; returns false if it belongs to someone else.
   *
   * @throws JoinException if the run's actor could not be reached for too long
   */
  public boolean due(String timer) {
    switch (timer) {
      case REGISTER -> register();
      case LOST ->
          throw JoinException.temporary(
              Texts.format(
                  "%s: no server could be reached for %s s; is the coordinator still running?",
                  key, timeout().toSeconds()));
      default -> {
        return false;
      }
    }
    return true;
  }
}
