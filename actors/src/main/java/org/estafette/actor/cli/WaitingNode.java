package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.https.RefusedCallException;
import org.estafette.actor.invitation.GatewayAddress;
import org.estafette.actor.invitation.GivenInvitation;
import org.estafette.actor.invitation.Pairing;
import org.estafette.actor.record.PlainText;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A paired machine between runs. It asks its coordinator for a run every few seconds, and starts a
 * node for each in a JVM of its own. So all that a run has taken is free when it ends, also on a
 * GPU, and a run that crashes its node does not end the waiting.
 */
final class WaitingNode {
  /** The status with which a node says that it has lost its run, which may still be there. */
  static final ExitStatus LOST = ExitStatus.UNREACHABLE;

  private static final Logger LOG = LoggerFactory.getLogger(WaitingNode.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int MAX_CRASHES = 3;

  private final Path file;
  private final ProcessBuilder node;
  private final Consumer<String> screen;
  private final CountDownLatch leaving = new CountDownLatch(1);
  private Pairing pairing;

  // Guarded by this object.
  private @Nullable Thread asking;
  private @Nullable Process child;

  /**
   * @param file in which the pairing is kept
   * @param node starts a node, which finds its invitation in the environment
   */
  WaitingNode(Pairing pairing, Path file, ProcessBuilder node, Consumer<String> screen) {
    this.pairing = pairing;
    this.file = file;
    this.node = node;
    this.screen = screen;
  }

  /** By default, Java would go on dialing a name's former address for half a minute. */
  static void forgetNamesSoon() {
    Security.setProperty("networkaddress.cache.ttl", "5");
  }

  /**
   * Waits and takes part until {@link #leave} is called.
   *
   * @throws JoinException if this machine has been removed
   */
  void run() throws IOException, InterruptedException {
    long skipped = 0;
    long last = 0;
    int losses = 0;
    int crashes = 0;
    screen.accept(
        "  waiting   for a run with --machines at " + pairing.own().addresses().getFirst());
    for (long run; (run = next(skipped)) != 0; last = run) {
      if (run != last) {
        losses = 0;
        crashes = 0;
      }
      long began = System.nanoTime();
      int status = takePart();
      if (System.nanoTime() - began > Supervisor.STABLE_AFTER.toNanos()) {
        losses = 0;
      }
      // Ctrl+C may have ended a node that was just starting before it has reached this process.
      if (leaving.await(100, TimeUnit.MILLISECONDS)) {
        return;
      }
      if (status == LOST.code()) {
        screen.accept("  waiting   for this run or the next");
        leaving.await(Supervisor.backoffSeconds(++losses, 2), TimeUnit.SECONDS);
      } else if (isCrash(status) && ++crashes < MAX_CRASHES) {
        screen.accept("  lost      the node has ended with status " + status + "; joining again");
      } else {
        skipped = run;
        screen.accept("  waiting   for the next run");
      }
    }
  }

  /** With any other status, the node has finished, or has said why it cannot take part. */
  private static boolean isCrash(int status) {
    return status != ExitStatus.OK.code()
        && status != ExitStatus.INTERRUPTED.code()
        && status != ExitStatus.JOIN.code()
        && !ExitStatus.isPermanent(status);
  }

  /** The number of the next run; 0 if this machine is leaving. */
  private long next(long skipped) throws IOException {
    synchronized (this) {
      asking = Thread.currentThread();
    }
    try {
      while (leaving.getCount() > 0) {
        boolean pairs = pairing.line() != null;
        try (HttpsDialer dialer = HttpsDialer.searching(pairing.shown())) {
          Greeting greeting =
              new Greeting(LocalFacts.hostName(), pairs ? pairing.own().hash() : "", skipped);
          Greeting.Answer answer = await(dialer, greeting);
          confirm(dialer.answeredAt());
          if (pairs) {
            screen.accept("  paired    as " + PlainText.line(answer.name(), PlainText.NAME));
          }
          return answer.run();
        } catch (NotAdmittedException e) {
          if (!pairs) {
            throw JoinException.permanent(
                "the coordinator has removed this machine or its line (expected one that"
                    + " `estafette machines` lists there); ask for a new line, or delete "
                    + file);
          }
          // The coordinator may have registered the secret, and its answer was lost.
          pairing = pairing.confirmedAt(pairing.own().addresses().getFirst());
        }
      }
    } catch (InterruptedException e) {
      // Only leave() does that.
    } finally {
      synchronized (this) {
        asking = null;
        boolean _ = Thread.interrupted();
      }
    }
    return 0;
  }

  private Greeting.Answer await(Dialer dialer, Greeting greeting)
      throws NotAdmittedException, InterruptedException {
    String told = "";
    while (true) {
      long next = System.nanoTime() + INTERVAL.toNanos();
      try {
        Greeting.Answer answer = greeting.send(dialer);
        if (answer.run() != greeting.skipped()) {
          return answer;
        }
      } catch (NotAdmittedException e) {
        throw e;
      } catch (IOException e) {
        String why = String.valueOf(e.getMessage());
        if (!why.equals(told) && e instanceof RefusedCallException) {
          screen.accept("  refused   " + why);
        } else if (told.isEmpty()) {
          LOG.info("no run: {}", why);
        }
        told = why;
      }
      if (leaving.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new InterruptedException();
      }
    }
  }

  /** The owner may have changed the file meanwhile, or paired the machine with somebody else. */
  private void confirm(GatewayAddress address) {
    pairing = pairing.confirmedAt(address);
    try {
      Pairing stored = Pairing.read(file).orElse(null);
      if (stored != null
          && stored.own().id().equals(pairing.own().id())
          && !stored.equals(stored.confirmedAt(address))) {
        stored.confirmedAt(address).write(file);
      }
    } catch (IOException | ConfigException e) {
      LOG.warn("the coordinator's address is not kept: {}", e.getMessage());
    }
  }

  private int takePart() throws IOException, InterruptedException {
    Process started;
    synchronized (this) {
      if (leaving.getCount() == 0) {
        return ExitStatus.INTERRUPTED.code();
      }
      node.environment().put(GivenInvitation.VARIABLE, pairing.own().text());
      started = Platform.current().processes().startStoppable(node);
      child = started;
    }
    return started.waitFor();
  }

  /** Lets a node submit its round, and then ends {@link #run}. */
  synchronized void leave() {
    leaving.countDown();
    if (asking != null) {
      asking.interrupt();
    }
    if (child != null && child.isAlive()) {
      Platform.current().processes().askToStop(child);
    }
  }
}
