package org.estafette.actor.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.channel.ChannelException;
import org.estafette.device.DeviceLostException;
import org.jspecify.annotations.Nullable;

/**
 * Joins one run after the other, each time as a new {@link Node}: when a run is over or its
 * coordinator is gone, it waits and joins again. It ends on request, or after an error that would
 * recur in this process.
 */
public final class RejoinLoop implements AutoCloseable {
  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);
  private static final String NO_TIMEOUT = "100d";

  private final WorkerRole.Plan plan;
  private final CountDownLatch leaveRequested = new CountDownLatch(1);
  private final Object lock = new Object();
  // Guarded by the lock, like the node below: only a thread that is still searching is interrupted.
  private @Nullable Thread searching;
  private @Nullable Node node;

  public RejoinLoop(WorkerRole.Plan plan) {
    Map<String, String> settings = new HashMap<>(plan.overrides());
    settings.keySet().removeIf(key -> ConfigReader.currentName(key).equals("cluster.timeout"));
    settings.put("cluster.timeout", NO_TIMEOUT);
    this.plan = plan.with(settings);
  }

  /**
   * Takes part until {@link #leave} is called.
   *
   * @throws RuntimeException for an error that would recur: a wrong setting, incompatible releases
   *     or keys, or a port that is in use
   * @throws InterruptedException if the calling thread was interrupted, but not by {@link #leave}
   */
  public void run() throws InterruptedException {
    int failures = 0;
    while (leaveRequested.getCount() > 0) {
      long began = System.nanoTime();
      RuntimeException why = joinOnce();
      if (leaveRequested.getCount() == 0) {
        return;
      }
      if (why != null && isPermanent(why)) {
        throw why;
      }
      plan.notices()
          .accept(
              (why == null ? "  the run is over" : "  lost      " + why.getMessage())
                  + "; waiting for the next");
      boolean ranLong = System.nanoTime() - began > TimeUnit.MINUTES.toNanos(1);
      failures = why == null || ranLong ? 0 : failures + 1;
      long pause =
          Math.min(MAX_BACKOFF.toMillis(), MIN_BACKOFF.toMillis() << Math.min(failures, 5));
      leaveRequested.await(pause, TimeUnit.MILLISECONDS);
    }
  }

  private @Nullable RuntimeException joinOnce() throws InterruptedException {
    synchronized (lock) {
      if (leaveRequested.getCount() == 0) {
        return null;
      }
      searching = Thread.currentThread();
    }
    try (Node started = WorkerRole.start(plan, true)) {
      synchronized (lock) {
        searching = null;
        node = started;
        if (leaveRequested.getCount() == 0) {
          boolean late = Thread.interrupted(); // Otherwise closing the node could not wait.
          return null;
        }
      }
      started.result().get();
      return null;
    } catch (ExecutionException e) {
      return e.getCause() instanceof RuntimeException why
          ? why
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      // Akka throws this too, undeclared, if leave() interrupts it while it starts.
      if (leaveRequested.getCount() > 0) {
        throw e;
      }
      return null;
    } catch (RuntimeException e) {
      if (Thread.interrupted() && leaveRequested.getCount() > 0) {
        throw new InterruptedException();
      }
      return e;
    } finally {
      synchronized (lock) {
        searching = null;
        node = null;
      }
    }
  }

  static boolean isPermanent(RuntimeException why) {
    if (DeviceLostException.in(why) != null) {
      return true;
    }
    return switch (why) {
      case JoinException e -> e.isPermanent();
      case ConfigException e -> true;
      // The media driver's folder may be missing only until the coordinator is restarted.
      case ChannelException e -> false;
      case PortInUseException e -> true;
      default -> false;
    };
  }

  /** Submits the rounds in progress, then stops. */
  public void leave() {
    synchronized (lock) {
      leaveRequested.countDown();
      if (searching != null) {
        searching.interrupt();
      }
      if (node != null) {
        node.stop("interrupted");
      }
    }
  }

  /** Calls {@link #leave}; {@link #run} returns soon after. */
  @Override
  public void close() {
    leave();
  }
}
