package org.estafette.actor.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Dismissal;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.discovery.PortProbe;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.channel.ChannelException;
import org.estafette.device.DeviceLostException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.Backoff;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in a run, and joins it again as a new node whenever it has lost it. A loop that stays
 * also joins each following run. It ends on its user's or an operator's request, or after an error
 * that would recur.
 */
public final class RejoinLoop implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final long LOOK_MILLIS = 500;
  private static final Duration LOOK_FOR_OTHER_RUN = Duration.ofSeconds(30);
  private static final String NO_TIMEOUT = "100d";

  private final WorkerRole.Plan plan;
  private final RunConfig own;
  private final boolean stays;
  private final boolean once;
  private final boolean invited;
  private final boolean hostWasOwn;
  private final CountDownLatch leaveRequested = new CountDownLatch(1);
  private final Object lock = new Object();
  // Guarded by the lock, like the node below: only a thread that is still searching is interrupted.
  private @Nullable Thread searching;
  private @Nullable JoinedNode node;
  private @Nullable RunLocator locator;

  /** Ends the present attempt, whose coordinator is gone; otherwise null. */
  private volatile @Nullable JoinException moved;

  /**
   * How an attempt ended.
   *
   * @param end why the run is over, if there was no failure
   */
  private record Ending(@Nullable RunEnd end, @Nullable RuntimeException failure) {
    static final Ending LEFT = new Ending(null, null);

    static Ending failed(RuntimeException why) {
      return new Ending(null, why);
    }

    boolean lostContact() {
      return failure instanceof JoinException e && !e.isPermanent();
    }

    boolean interrupted() {
      return end instanceof RunEnd.Interrupted;
    }
  }

  /** A loop that stays: it joins one run after the other, and waits for each without a limit. */
  public RejoinLoop(WorkerRole.Plan plan) {
    this(withoutTimeout(plan), true, false);
  }

  private RejoinLoop(WorkerRole.Plan plan, boolean stays, boolean once) {
    this.plan = plan.keeping(JoinedRun.repeatedly(stays));
    this.own = plan.own();
    this.stays = stays;
    this.once = once;
    this.invited = plan.access().route().invitation() != null;
    this.hostWasOwn =
        !plan.access().host().equals("auto") && LocalAddress.isOwn(plan.access().host());
  }

  /** A loop that ends with its first run, or has lost it for {@code cluster.rejoin-within}. */
  public static RejoinLoop forOneRun(WorkerRole.Plan plan) {
    return new RejoinLoop(plan, false, false);
  }

  /**
   * A loop for a node that is started again by another process. A guest dials again by itself for
   * {@code cluster.rejoin-within}, but the loop ends with whatever else has ended the node.
   */
  public static RejoinLoop once(WorkerRole.Plan plan) {
    return new RejoinLoop(plan, false, true);
  }

  /** Has an invited node follow its run to other machines. Call this before {@link #run}. */
  public void follow(RunLocator run) {
    locator = run;
  }

  private static WorkerRole.Plan withoutTimeout(WorkerRole.Plan plan) {
    return plan.with(
        plan.overrides()
            .withDerived("cluster.timeout", NO_TIMEOUT, "the node waits for its run to return"));
  }

  /**
   * Takes part until {@link #leave} is called or, unless the loop stays, the run is over.
   *
   * @throws RuntimeException for an error that would recur: a wrong setting, incompatible releases
   *     or keys, or a port that is in use; unless the loop stays, for any other too
   * @throws InterruptedException if the calling thread was interrupted, but not by {@link #leave}
   */
  public void run() throws InterruptedException {
    try (JoinedRun joined = plan.joined();
        RouteChoice route = new RouteChoice(plan)) {
      var _ = joined.dismissal().thenAccept(this::obey);
      Ending loss = null;
      Notice told = null;
      Backoff pauses = new Backoff(PAUSE);
      while (true) {
        long began = System.nanoTime();
        Ending last = joinWhileThere(route);
        if (left()) {
          return;
        }
        boolean wasLost = joined.lostFor().isPresent();
        if (!triesAgain(last, wasLost)) {
          if (last.failure() == null) {
            return;
          }
          if (once) {
            awaitHealing(route); // The next process would know nothing of it.
          }
          throw last.failure();
        }
        joined.lost();
        if (last.failure() == null && !last.interrupted()) {
          joined.close(); // The run is over, and the next may be days away.
        }
        // A guest has counted the time in which it dialed by itself.
        if (!wasLost || loss == null) {
          loss = last;
        }
        Notice news = describe(last);
        // While the gateway does not answer, each attempt says so itself.
        boolean repeated = wasLost && (news.equals(told) || (invited && last.lostContact()));
        if (!repeated && !overdue()) {
          told = news;
          plan.notices().accept(news);
        }
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        // A member makes its next attempt only when the cluster answers.
        if (took.toMinutes() >= 1
            || moved != null
            || last.failure() == null
            || (last.lostContact() && !invited)) {
          pauses.reset();
        }
        if (moved == null && (!last.lostContact() || wasLost || invited)) {
          Duration pause = pauses.next(last.lostContact() ? took : Backoff.LONGEST);
          leaveRequested.await(pause.toMillis(), TimeUnit.MILLISECONDS);
        }
        awaitHealing(route);
        awaitCluster();
        if (left()) {
          return;
        }
        if (overdue()) {
          giveUp(loss);
          return;
        }
        if (locator != null) {
          Optional<Invitation> next = locator.next(last.failure() == null);
          if (next.isEmpty()) {
            return;
          }
          route.moveTo(next.get());
        }
      }
    }
  }

  /** Whether {@link #leave} was called, or the node was {@link #dismissed}. */
  public boolean left() {
    return leaveRequested.getCount() == 0;
  }

  /** Whether an operator has told the node to leave, or has downed it. It must then stay away. */
  public boolean dismissed() {
    return plan.joined().dismissal().isDone();
  }

  private void obey(Dismissal order) {
    String how = order.down() ? "downed" : "told to leave";
    plan.notices().accept(Notice.plain("this node was " + how + " through the run's management"));
    synchronized (lock) {
      leave();
      if (order.down() && node != null) {
        plan.joined().lost();
        node.lose(JoinException.temporary("this node was downed"));
      }
    }
  }

  private boolean rejoins() {
    return stays || (!once && !own.network().cluster().rejoinWithin().isZero());
  }

  private boolean overdue() {
    Duration lostFor = plan.joined().lostFor().orElse(Duration.ZERO);
    return !stays && lostFor.compareTo(own.network().cluster().rejoinWithin()) >= 0;
  }

  /**
   * @param wasLost whether the attempt was one to get back
   */
  private boolean triesAgain(Ending last, boolean wasLost) {
    RuntimeException failure = last.failure();
    if (stays) {
      return failure == null || !isPermanent(failure);
    }
    if (!rejoins() || (!plan.joined().found() && moved == null)) {
      return false;
    }
    return last.lostContact()
        || (last.interrupted() && invited)
        || (failure instanceof ChannelException && wasLost);
  }

  private Notice describe(Ending ending) {
    RuntimeException failure = ending.failure();
    Invitation invitation = plan.access().route().invitation();
    if (stays && failure == null && invitation != null && !invitation.isPairing()) {
      return Notice.plain(
          "the run is over; waiting for a resume, as this invitation is for no other run"
              + " (`estafette machines invite` makes one for all)");
    }
    if (stays) {
      return failure == null
          ? Notice.plain("the run is over; waiting for the next")
          : Notice.of(Label.LOST, failure.getMessage() + "; waiting for this run or the next");
    }
    return failure == null
        ? Notice.of(
            Label.WAITING,
            "the coordinator was interrupted; this node rejoins if the run is resumed"
                + " within "
                + limit())
        : Notice.of(Label.LOST, failure.getMessage() + "; trying to rejoin for up to " + limit());
  }

  private String limit() {
    long seconds = own.network().cluster().rejoinWithin().toSeconds();
    if (seconds < 60 || seconds % 60 != 0) {
      return seconds + " s";
    }
    return seconds % 3600 == 0 ? seconds / 3600 + " h" : seconds / 60 + " min";
  }

  private void giveUp(Ending loss) {
    if (loss.failure() != null) {
      throw JoinException.temporary(
          Texts.format(
              "%s; this node could not rejoin within %s (cluster.rejoin-within)",
              loss.failure().getMessage(), limit()));
    }
  }

  /**
   * Waits for the end of an injected isolation, which must not keep a node from other runs. Without
   * a gateway, only an attempt to join tells which run is there.
   */
  private void awaitHealing(RouteChoice route) throws InterruptedException {
    long began = System.nanoTime();
    while (plan.joined().isolated() && !left() && !overdue()) {
      if (invited
          ? (stays || once) && !route.findsIsolatingRun()
          : stays && System.nanoTime() - began > LOOK_FOR_OTHER_RUN.toNanos()) {
        return;
      }
      leaveRequested.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Waits until a node of the cluster accepts connections. An actor system that was started earlier
   * would try ever more seldom, and from an address that this machine may not have any more.
   */
  private void awaitCluster() throws InterruptedException {
    if (invited) {
      return; // Each attempt begins by dialling the gateway.
    }
    if (own.network().management().enabled()
        && !own.network().management().host().equals("127.0.0.1")) {
      return; // Only a running node answers the probes of Kubernetes.
    }
    try (AddressSource source = AddressSources.parse(plan.access().join(), own.source())) {
      while (!left() && !overdue() && !answers(source)) {
        leaveRequested.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  private boolean answers(AddressSource source) {
    if (hostWasOwn && !LocalAddress.isOwn(plan.access().host())) {
      return false; // That of a VPN, for example, comes back later than the network.
    }
    List<HostPort> all = new ArrayList<>(plan.joined().servers());
    try {
      all.addAll(source.lookUp());
    } catch (LookupException e) {
      // Names do not resolve while the network is gone.
    }
    return all.stream().distinct().anyMatch(at -> !left() && PortProbe.accepts(at));
  }

  /** The locator knows of a move long before a timeout or the cluster would. */
  private Ending joinWhileThere(RouteChoice route) throws InterruptedException {
    RunLocator run = locator;
    if (run == null) {
      return joinOnce(route);
    }
    moved = null;
    try (ScheduledExecutorService watch =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("estafette-locator").daemon().factory())) {
      var _ =
          watch.scheduleWithFixedDelay(
              () -> loseIfMoved(run), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
      Ending last = joinOnce(route);
      JoinException why = moved;
      return why != null && last.end() == null ? Ending.failed(why) : last;
    }
  }

  private void loseIfMoved(RunLocator run) {
    if (moved != null || !run.hasMoved()) {
      return;
    }
    JoinException why = JoinException.temporary("the coordinator is gone");
    synchronized (lock) {
      moved = why;
      if (searching != null) {
        searching.interrupt();
      } else if (node != null) {
        node.lose(why);
      }
    }
  }

  private boolean isCalledOff() {
    return left() || moved != null;
  }

  private Ending joinOnce(RouteChoice route) throws InterruptedException {
    synchronized (lock) {
      if (isCalledOff()) {
        return Ending.LEFT;
      }
      searching = Thread.currentThread();
    }
    try (JoinedNode started = route.start(rejoins())) {
      synchronized (lock) {
        searching = null;
        node = started;
        if (isCalledOff()) {
          boolean _ = Thread.interrupted(); // Otherwise closing the node could not wait.
          return Ending.LEFT;
        }
      }
      return new Ending(started.result().get().end(), null);
    } catch (ExecutionException e) {
      return Ending.failed(
          e.getCause() instanceof RuntimeException why
              ? why
              : new IllegalStateException(e.getCause()));
    } catch (InterruptedException e) {
      // Akka throws this too, undeclared, if leave() interrupts it while it starts.
      if (!isCalledOff()) {
        throw e;
      }
      return Ending.LEFT;
    } catch (RuntimeException e) {
      if (Thread.interrupted() && !isCalledOff()) {
        throw new InterruptedException();
      }
      return Ending.failed(e);
    } finally {
      synchronized (lock) {
        searching = null;
        node = null;
        if (isCalledOff()) {
          boolean _ = Thread.interrupted(); // It may have come after the search had failed.
        }
      }
    }
  }

  static boolean isPermanent(RuntimeException why) {
    if (DeviceLostException.in(why) != null) {
      return true;
    }
    return switch (why) {
      case JoinException e -> e.isPermanent();
      case ConfigException e -> !Shortage.behind(e).equals(Optional.of(Shortage.DISK));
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
        node.stop(RunEnd.INTERRUPTED);
      }
    }
  }

  @Override
  public void close() {
    leave();
  }
}
