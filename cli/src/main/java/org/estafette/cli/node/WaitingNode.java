package org.estafette.cli.node;

import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.cache.UserCache;
import org.estafette.cli.process.ExitStatus;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Machine;
import org.estafette.platform.Platform;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Pairing;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A paired machine between runs. It asks its coordinator for a run every few seconds, and starts a
 * node for each in a JVM of its own. So all that a run has taken is free when it ends, also on a
 * GPU, and a run that crashes its node does not end the waiting.
 */
public final class WaitingNode {

  private static final Logger LOG = LoggerFactory.getLogger(WaitingNode.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Path file;
  private final String place;
  private final Nodes nodes;
  private final Consumer<Notice> screen;
  private final CountDownLatch leaving = new CountDownLatch(1);

  // Guarded by this object.
  private @Nullable Thread asking;
  private @Nullable Process child;

  /** Says how a node is started. */
  interface Nodes {
    /** The node finds its invitation in the environment. */
    ProcessBuilder within(Map<String, String> limits) throws IOException;
  }

  private record Found(long run, Pairing pairing) {}

  /**
   * The run of the last node.
   *
   * @param ended when that node did, by {@link System#nanoTime}
   * @param pause as {@link NextAttempt.Decision#pause}
   * @param limits that the node had; with others, the run may fit
   */
  private record Last(long run, long ended, @Nullable Duration pause, Map<String, String> limits) {
    static final Last NONE = new Last(0, 0, null, Map.of());

    /** As {@link Greeting#skipped}. */
    long skipped(Pairing now) {
      boolean due = pause != null && System.nanoTime() - ended >= pause.toNanos();
      return due || !limits.equals(now.limits()) ? 0 : run;
    }
  }

  /** The file with the pairing is read again and again, so that its owner can change it. */
  WaitingNode(Path file, Nodes nodes, Consumer<Notice> screen) {
    this.file = file;
    Machine machine = Platform.current().machine();
    // Containers share their kernel's boot, but not the folder.
    String folder = machine.instanceOf(file.resolveSibling("."));
    this.place = UserCache.key(List.of(machine.boot(), LocalFacts.hostName(), folder));
    this.nodes = nodes;
    this.screen = screen;
  }

  /** With {@code --route tls}, a machine listens on no port. */
  public static HttpsDialer dialer(Pairing pairing) {
    return "tls".equalsIgnoreCase(pairing.limits().get("--route"))
        ? HttpsDialer.of(pairing.shown())
        : HttpsDialer.searching(pairing.shown());
  }

  /** By default, Java would go on dialing a name's former address for half a minute. */
  static void forgetNamesSoon() {
    Security.setProperty("networkaddress.cache.ttl", "5");
  }

  /** Takes part in runs until {@link #leave}. Throws {@link JoinException} once unpaired. */
  void run() throws IOException, InterruptedException {
    Last last = Last.NONE;
    NextAttempt attempts = new NextAttempt();
    screen.accept(
        Notice.of(
            Label.WAITING,
            "for a run with --machines at " + stored().own().addresses().getFirst()));
    for (Found found; (found = next(last)) != null; ) {
      if (found.run() != last.run()) {
        attempts = new NextAttempt();
      }
      long began = System.nanoTime();
      int status = takePart(found.pairing());
      long ended = System.nanoTime();
      // Ctrl+C may have ended a node that was just starting before it has reached this process.
      if (leaving.await(100, TimeUnit.MILLISECONDS)) {
        break;
      }
      NextAttempt.Decision decision = attempts.after(status, Duration.ofNanos(ended - began));
      last = new Last(found.run(), ended, decision.pause(), found.pairing().limits());
      screen.accept(decision.notice());
    }
  }

  private Pairing stored() throws IOException {
    return Pairing.read(file)
        .orElseThrow(() -> JoinException.permanent("the pairing has ended: " + file + " is gone"));
  }

  /** Null if this machine is leaving. */
  private @Nullable Found next(Last last) throws IOException {
    synchronized (this) {
      asking = Thread.currentThread();
    }
    try {
      Found found = null;
      while (found == null && leaving.getCount() > 0) {
        Pairing pairing = stored();
        try {
          found = await(pairing, pairing, last);
        } catch (NotAdmittedException e) {
          found = withoutLine(pairing, last);
        }
      }
      return found;
    } catch (InterruptedException e) {
      return null; // Only leave() does that.
    } catch (IOException e) {
      if (leaving.getCount() == 0) {
        return null; // It has interrupted the reading of the file.
      }
      throw e;
    } finally {
      synchronized (this) {
        asking = null;
        boolean _ = Thread.interrupted();
      }
    }
  }

  /** The coordinator may have registered the secret while its answer was lost. */
  private @Nullable Found withoutLine(Pairing pairing, Last last)
      throws IOException, InterruptedException {
    try {
      return await(pairing, pairing.confirmedAt(pairing.own().addresses().getFirst()), last);
    } catch (NotAdmittedException e) {
      throw JoinException.permanent(
          "the coordinator has removed this machine or its invitation"
              + (pairing.line() == null ? "" : ", or the invitation has expired")
              + " (expected one that `estafette machines` lists there); ask for a new invitation,"
              + " or delete "
              + file);
    }
  }

  /** Asks until there is a run; null if the file no longer has what was read from it. */
  private @Nullable Found await(Pairing read, Pairing as, Last last)
      throws IOException, InterruptedException {
    Invitation replaces = as.replaces();

    NoRunNotices notices = new NoRunNotices(System::nanoTime, screen);
    try (HttpsDialer dialer = dialer(as)) {
      while (read.equals(stored())) {
        long next = System.nanoTime() + INTERVAL.toNanos();
        long skipped = last.skipped(read);
        Greeting greeting =
            new Greeting(
                LocalFacts.hostName(),
                as.line() == null ? "" : as.own().hash(),
                replaces == null ? "" : replaces.secret(),
                skipped,
                as.earlierLines(),
                place);
        try {
          Greeting.Answer answer = greeting.send(dialer);
          notices.answered();
          if (answer.run() != skipped) {
            if (as.line() != null) {
              screen.accept(
                  Notice.of(Label.PAIRED, "as " + PlainText.line(answer.name(), PlainText.NAME)));
            }
            if (answer.caution() != null) {
              screen.accept(Notice.caution(PlainText.line(answer.caution(), PlainText.REASON)));
            }
            return new Found(answer.run(), keep(read, read.confirmedAt(dialer.answeredAt())));
          }
        } catch (NotAdmittedException e) {
          throw e;
        } catch (IOException e) {
          notices.failed(e);
        }
        if (leaving.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          throw new InterruptedException();
        }
      }
    }
    return null;
  }

  private Pairing keep(Pairing read, Pairing confirmed) {
    try {
      if (!confirmed.equals(read) && read.equals(stored())) {
        confirmed.write(file);
      }
    } catch (IOException e) {
      LOG.warn("the coordinator's address is not kept: {}", e.getMessage());
    }
    return confirmed;
  }

  private int takePart(Pairing pairing) throws IOException, InterruptedException {
    ProcessBuilder node = nodes.within(pairing.limits());
    node.environment().put(GivenInvitation.VARIABLE, pairing.own().text());
    Process started;
    synchronized (this) {
      if (leaving.getCount() == 0) {
        return ExitStatus.INTERRUPTED.code();
      }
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
