package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.gateway.GuestLink;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.platform.SleepInhibitor;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Source;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * A node that takes part through the gateway alone. Its workers are the same actors as a member's,
 * in an actor system without a cluster. It listens on no port, and needs no media driver.
 */
final class GuestNode implements JoinedNode {
  private static final String ROUTE = "TLS";

  private final WorkerRole.Plan plan;
  private final Duration leaveWithin;
  private final ActorSystem<Runnable> system;
  private final GuestLink link;
  private final Thread loader;
  private final SleepInhibitor awake;
  private final CompletableFuture<ActorContext<Runnable>> guardian = new CompletableFuture<>();
  private final CompletableFuture<RunResult> result = new CompletableFuture<>();
  private volatile @Nullable NodeResources resources;

  // Used by the guardian's thread only.
  private final NodeActors workers = new NodeActors();
  private @Nullable RunEnd leaving;

  private GuestNode(WorkerRole.Plan plan, Dialer dialer, RunDescription run) {
    RunConfig own = plan.own();
    this.plan = plan;
    this.leaveWithin = own.network().cluster().leaveWithin();
    // Fetching and loading take longest, and need no actors.
    CompletableFuture<GuestLink> linked = new CompletableFuture<>();
    this.loader =
        Thread.ofPlatform().name("estafette-load").daemon().start(() -> load(run, dialer, linked));
    try {
      this.system = NodeActorSystem.startAlone(behavior(), own);
    } catch (RuntimeException e) {
      linked.completeExceptionally(e);
      loader.interrupt();
      throw e;
    }
    this.link =
        new GuestLink(
            system,
            dialer,
            new GuestLink.Plan(
                run,
                plan.offer().key(),
                own.network().cluster().rejoinWithin(),
                Gateway.TICK,
                JoinedParts.allowsFaults(run, plan)),
            new Notices());
    link.outcome()
        .whenComplete((reason, failure) -> {
          if (reason != null) {
            stop(RunEnd.parse(reason));
          } else {
            fail(Objects.requireNonNull(failure));
          }
        });
    linked.complete(link);
    this.awake = Platform.current().keepAwake();
  }

  /**
   * Starts a node. The caller closes the dialer after it.
   *
   * @throws JoinException if the gateway does not answer, or its run cannot be joined
   * @throws org.estafette.training.config.setting.ConfigException if a setting is invalid
   */
  static GuestNode start(WorkerRole.Plan plan, Dialer dialer) {
    WorkerRole.checkKey(plan.offer().key());
    RunDescription run;
    try {
      run = GuestLink.describe(dialer);
    } catch (NotAdmittedException e) {
      throw JoinException.permanent(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw JoinException.temporary(String.valueOf(e.getMessage()));
    }
    run.checkProtocol();
    plan.joined().checkHealed(run);
    List<String> unused =
        plan.overrides()
            .all()
            .filter(setting -> setting.source() == Source.USER)
            .map(Setting::key)
            .filter(key -> key.matches("(management|channel)\\..*"))
            .toList();
    if (!unused.isEmpty()) {
      plan.notices()
          .accept(
              Notice.note("a guest opens no port, and does not use " + String.join(", ", unused)));
    }
    return new GuestNode(plan, dialer, run);
  }

  private void load(RunDescription run, Dialer dialer, CompletableFuture<GuestLink> linked) {
    try {
      JoinedParts.checkGuest(run, plan);
      NodeWork work = JoinedParts.work(run, plan, dialer.files(), false);
      NodeResources open =
          NodeResources.withPort(
              run.run(),
              plan,
              work,
              (name, faults) ->
                  new TensorPort(
                      run.run(), name, linked.join(), faults, work.payloads(), work.portPlan()));
      linked.join().deliverTo(open.port());
      resources = open;
      system.tell(() -> {
        if (leaving == null && !result.isDone()) {
          workers.start(guardian.resultNow(), plan, open, ROUTE);
        }
      });
    } catch (RuntimeException | Error e) {
      if (!result.isDone()) {
        linked.thenAccept(to -> to.report(FailureReport.of("", plan, e)));
      }
      fail(e);
    }
  }

  private Behavior<Runnable> behavior() {
    return Behaviors.setup(context -> {
      guardian.complete(context);
      return Behaviors.receive(Runnable.class)
          .onAnyMessage(task -> {
            try {
              task.run();
            } catch (RuntimeException e) {
              fail(e);
            }
            return Behaviors.same();
          })
          .onSignal(
              Terminated.class,
              worker -> {
                workers.ended(worker);
                if (!workers.anyRunning()) {
                  conclude();
                }
                return Behaviors.same();
              })
          .build();
    });
  }

  private void conclude() {
    Throwable failure = workers.failure();
    if (failure != null) {
      fail(failure);
      return;
    }
    RunEnd end =
        link.runOver().isEmpty()
            ? Objects.requireNonNullElse(
                leaving, new RunEnd.Other("the workers of this node have ended"))
            : RunEnd.parse(link.runOver());
    result.complete(new RunResult(end, null, ""));
  }

  private void fail(Throwable cause) {
    result.completeExceptionally(FailureReport.unwrapped(cause));
  }

  @Override
  public CompletableFuture<RunResult> result() {
    return result.copy();
  }

  /** Submits the rounds in progress, waiting no longer than {@code cluster.leave-within}. */
  @Override
  public void stop(RunEnd end) {
    system.tell(() -> {
      if (leaving != null) {
        return;
      }
      leaving = end;
      if (workers.anyRunning()) {
        workers.leave();
        guardian.resultNow().scheduleOnce(leaveWithin, system, this::conclude);
      } else {
        conclude();
      }
    });
  }

  @Override
  public void lose(JoinException why) {
    result.completeExceptionally(why);
  }

  int leased() {
    NodeResources open = resources;
    return open == null ? 0 : open.port().leased();
  }

  @Override
  public void close() {
    result.complete(new RunResult(new RunEnd.Other("this node has left"), null, ""));
    awake.close();
    loader.interrupt();
    link.close();
    NodeActorSystem.end(system);
    awaitLoader();
    NodeResources open = resources;
    if (open != null) {
      open.close();
    }
  }

  /** Waits for the loader, because the resources that it is still opening would otherwise leak. */
  private void awaitLoader() {
    boolean interrupted = Thread.interrupted();
    while (loader.isAlive()) {
      try {
        loader.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Notices implements GuestLink.Listener {
    @Override
    public void lost(String why) {
      plan.joined().lost();
      plan.notices().accept(Notice.of(Label.LOST, why + "; dialing again"));
    }

    @Override
    public void waiting(Notice notice) {
      plan.notices().accept(notice);
    }

    @Override
    public void back() {
      plan.joined().back();
    }
  }
}
