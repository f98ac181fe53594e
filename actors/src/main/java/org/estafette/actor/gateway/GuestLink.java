package org.estafette.actor.gateway;

import akka.actor.typed.ActorSystem;
import java.io.IOException;
import java.net.ProtocolException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.channel.SendOutcome;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.files.Backoff;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.PlainText;
import org.estafette.training.transport.Frame;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.transport.Tunnel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a guest linked to its run: dials the gateway, and dials again after sleep, a new address or
 * a failover, for as long as the gateway has the same run. Thread-safe.
 *
 * <p>The coordinator drops a guest when a socket closes, or after 20 s of silence. The guest tries
 * a new connection after 3 s of silence, and then after random pauses of up to 30 s.
 */
public final class GuestLink implements Tunnel, AutoCloseable {
  /** After this many silent ticks it tries whether a new connection does better. */
  static final int SUSPICIOUS_TICKS = 2;

  private static final Duration FAREWELL = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(GuestLink.class);

  private final ActorSystem<?> system;
  private final Dialer dialer;
  private final Plan plan;
  private final Listener listener;
  private final CompletableFuture<String> outcome = new CompletableFuture<>();
  private final CompletableFuture<Void> firstLink = new CompletableFuture<>();
  private final Thread thread;
  private final Backoff redials;
  private final long instance = new SecureRandom().nextLong() | 1;
  private volatile @Nullable RunProxy proxy;
  private volatile @Nullable TensorPort port;
  private volatile String runOver = "";
  private volatile LinkMessage.@Nullable Refused refused;
  private int links;

  /**
   * What to link to.
   *
   * @param node the guest's key
   * @param patience how long it keeps dialing
   * @param tick see {@link Gateway#TICK}
   * @param faults whether both the run and this node allow them
   */
  public record Plan(
      RunDescription run, String node, Duration patience, Duration tick, boolean faults) {}

  /** Follows the link, on its thread. */
  public interface Listener {
    /** The link has ended, and the guest dials again. */
    void lost(String why);

    void back();

    /** A line that says why there still is none. */
    default void waiting(Notice notice) {}
  }

  /** Starts to dial in the background. The workers of {@code system} then find the run. */
  public GuestLink(ActorSystem<?> system, Dialer dialer, Plan plan, Listener listener) {
    this.system = system;
    this.dialer = dialer;
    this.plan = plan;
    this.listener = listener;
    this.redials = new Backoff(plan.tick().dividedBy(2));
    this.thread = Thread.ofVirtual().name("estafette-dialer").unstarted(this::keepLinked);
    thread.start();
  }

  /** Asks a gateway for its run, and tells it this node's version. */
  public static RunDescription describe(Dialer dialer) throws IOException {
    byte[] own = ControlCodec.toCbor(ProtocolVersion.OWN);
    return ControlCodec.fromCbor(dialer.call(Gateway.DESCRIBE, own), RunDescription.class);
  }

  /** Where the frames from the gateway go. Call this before a worker starts. */
  public void deliverTo(TensorPort own) {
    port = own;
  }

  /**
   * Completed with the reason when the run has ended. It fails with a {@link JoinException} when
   * dialing again is of no use.
   */
  public CompletableFuture<String> outcome() {
    return outcome.copy();
  }

  /** Why the run has dismissed this guest's workers; empty if it has not. */
  public String runOver() {
    return runOver;
  }

  /** Tells the run why this guest gives up. A quick failure has to wait for the first link. */
  public void report(ServerMessage.NodeFailed failure) {
    try {
      endsWithin(CompletableFuture.anyOf(firstLink, outcome), Handshake.TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    RunProxy linked = proxy;
    if (linked != null) {
      linked.tell(failure);
    }
  }

  @Override
  public void send(Frame frame) {
    RunProxy linked = proxy;
    if (linked == null) {
      frame.finish(SendOutcome.NOT_CONNECTED, "");
    } else {
      linked.send(frame);
    }
  }

  private void keepLinked() {
    try {
      String why = "";
      while (true) {
        RunProxy linked = dial(why);
        proxy = linked;
        firstLink.complete(null);
        if (!why.isEmpty()) {
          listener.back();
        }
        long began = System.nanoTime();
        why = watch(linked.link());
        if (since(began).compareTo(Backoff.LONGEST) > 0) {
          redials.reset(); // Otherwise the link counts as one more attempt that has failed.
        }
        if (outcome.isDone()) {
          return;
        }
        linked.link().await(System.nanoTime()); // Closing waits only for the latest link.
        LinkMessage.Refused refusal = refused;
        refused = null;
        if (refusal != null) {
          why = String.valueOf(check(refusal).getMessage());
          Thread.sleep(plan.tick().multipliedBy(SocketLink.MAX_SILENT_TICKS));
        }
        listener.lost(why);
      }
    } catch (InterruptedException e) {
      outcome.complete("this node has left");
    } catch (RuntimeException e) {
      outcome.completeExceptionally(e);
    }
  }

  /** Waits until the link has ended, and returns why. */
  private String watch(SocketLink link) throws InterruptedException {
    CompletableFuture<String> ended = link.ended();
    Backoff probes = new Backoff(plan.tick());
    while (!endsWithin(ended, plan.tick().dividedBy(4))) {
      if (link.silentTicks() <= SUSPICIOUS_TICKS) {
        probes.reset();
        continue;
      }
      // Silence alone may be a slow link or a busy coordinator, and a new link costs the round.
      long began = System.nanoTime();
      if (!answers()) {
        endsWithin(ended, probes.next(since(began)));
      } else if (!endsWithin(ended, plan.tick()) && link.silentTicks() > SUSPICIOUS_TICKS) {
        link.end("the connection has stopped working, as after sleep or a new address");
      }
    }
    return ended.join();
  }

  private static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }

  private static boolean endsWithin(CompletableFuture<?> ended, Duration time)
      throws InterruptedException {
    try {
      ended.get(time.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  private boolean isolated() {
    TensorPort own = port;
    return own != null && own.isolated();
  }

  /** An isolated guest still asks, since its isolation ends with its run. */
  private RunDescription describeAgain() throws IOException {
    RunDescription found = describe(dialer);
    if (isolated() && found.run() == plan.run().run()) {
      throw new IOException("an injected fault isolates this node");
    }
    return found;
  }

  private boolean answers() {
    try {
      describeAgain();
      return true;
    } catch (IOException e) {
      return e instanceof NotAdmittedException;
    }
  }

  /**
   * Dials until there is a link.
   *
   * @param lost why the last one ended; empty if there was none
   */
  private RunProxy dial(String lost) throws InterruptedException {
    if (!lost.isEmpty() && plan.patience().isZero()) {
      throw JoinException.temporary("the link to " + dialer.address() + " is lost: " + lost);
    }
    if (!lost.isEmpty()) {
      Thread.sleep(redials.next(Duration.ZERO)); // All guests may have lost their links together.
    }
    // The sum of attempts and pauses, so that the time in which this machine sleeps does not count.
    Duration waited = Duration.ZERO;
    LongWait wait = new LongWait(System::nanoTime, listener::waiting);
    while (true) {
      long began = System.nanoTime();
      try {
        if (!lost.isEmpty() || !waited.isZero()) {
          checkRun(describeAgain());
        }
        return connect();
      } catch (NotAdmittedException e) {
        throw JoinException.permanent(String.valueOf(e.getMessage()));
      } catch (IOException e) {
        LOG.debug("no link to {}: {}", dialer.address(), e.getMessage());
        Duration attempt = Collections.min(List.of(since(began), Handshake.TIMEOUT));
        waited = waited.plus(attempt);
        if (waited.compareTo(plan.patience()) > 0
            || (lost.isEmpty() && waited.compareTo(Handshake.TIMEOUT) > 0)) {
          throw JoinException.temporary(
              Texts.format(
                  "no link to %s within %s s: %s",
                  dialer.address(), waited.toSeconds(), e.getMessage()));
        }
        wait.waiting("link", "the coordinator to answer: " + e.getMessage());
        Duration pause = redials.next(attempt);
        Thread.sleep(pause);
        waited = waited.plus(pause);
      }
    }
  }

  private void checkRun(RunDescription found) {
    if (found.run() != plan.run().run() || !found.config().equals(plan.run().config())) {
      throw JoinException.temporary("the coordinator has been started again");
    }
  }

  private RunProxy connect() throws IOException {
    MessageSocket control = dialer.connect();
    MessageSocket bulk = null;
    try {
      Handshake.send(
          control,
          ControlCodec.FROM_GUEST,
          new LinkMessage.Hello(plan.run().run(), plan.node(), instance));
      bulk = dialer.connect();
      switch (Handshake.receive(control, ControlCodec.FROM_GATEWAY)) {
        case LinkMessage.Welcome m ->
            Handshake.send(bulk, ControlCodec.FROM_GUEST, new LinkMessage.Attach(m.ticket()));
        case LinkMessage.Refused m -> throw check(m);
        default -> throw new ProtocolException("the gateway did not answer the greeting");
      }
      return new RunProxy(
          system,
          "link-" + ++links,
          this,
          plan.faults() ? new IsolatedSocket(control, this::isolated) : control,
          plan.faults() ? new IsolatedSocket(bulk, this::isolated) : bulk,
          plan.tick());
    } catch (IOException | RuntimeException e) {
      control.close();
      if (bulk != null) {
        bulk.close();
      }
      throw e;
    }
  }

  /** Throws if the refusal is for good, and otherwise returns it as a failed attempt. */
  private static IOException check(LinkMessage.Refused refusal) {
    String reason =
        "the coordinator refuses this node: " + PlainText.line(refusal.reason(), PlainText.REASON);
    if (refusal.permanent()) {
      throw JoinException.permanent(reason);
    }
    return new IOException(reason);
  }

  /**
   * Leaves, once the gateway has what the workers have sent, for which it waits two seconds at
   * most. Then the link holds no vector any more.
   */
  @Override
  public void close() {
    outcome.complete("this node has left");
    boolean interrupted = Thread.interrupted();
    try {
      thread.interrupt();
      SocketLink.awaitInterrupted(thread);
      RunProxy linked = proxy;
      if (linked != null) {
        linked.tell(new LinkMessage.Leaving());
        linked.link().await(System.nanoTime() + FAREWELL.toNanos());
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  RunDescription run() {
    return plan.run();
  }

  /** Null until the model and the data are loaded. */
  @Nullable TensorPort port() {
    return port;
  }

  /** Takes a message that concerns no single worker, or that ends one. */
  void heard(Object message) {
    switch (message) {
      case WorkerMessage.RunOver m -> runOver = PlainText.line(m.reason(), PlainText.REASON);
      case LinkMessage.Ended m -> outcome.complete(PlainText.line(m.reason(), PlainText.REASON));
      case LinkMessage.Refused m -> refused = m;
      case LinkMessage.Standbys m -> m.hosts().forEach(dialer::alsoTry);
      default -> {}
    }
  }
}
