package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.PortProbe;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;

/**
 * Notices at once that a member's connections have not survived a sleep, a new address or a cut.
 * The cluster would take half a minute to find out, but joining again takes seconds.
 *
 * <p>Such an event only raises a doubt, since a join costs the round in progress. The node gives up
 * if the coordinator's port then accepts a new connection while the run repeatedly does not answer.
 */
final class ContactCheck {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration MIN_SLEEP = Duration.ofSeconds(5);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

  private static final int LEAST_TRIES = 2;
  private static final int MOST_TRIES = 5;

  /** What the check can find out. All of it may block. */
  interface Senses {
    /** Whether this machine has lost the address that the node advertises. */
    boolean addressGone();

    /** Whether this machine has a route to the coordinator. */
    boolean hasRoute();

    /** Whether the cluster misses the coordinator's heartbeats. */
    boolean coordinatorSilent();

    /** Whether the coordinator's port accepts a new connection. */
    boolean portOpen();

    /** Whether the run's actor answers this node. */
    boolean runAnswers() throws InterruptedException;
  }

  private final Senses senses;
  private final LongSupplier wallMillis;
  private long last;
  private String doubt = "";
  private int unanswered;

  /**
   * @param wallMillis the wall clock, because the monotonic one stands still in a suspend
   */
  ContactCheck(Senses senses, LongSupplier wallMillis) {
    this.senses = senses;
    this.wallMillis = wallMillis;
    this.last = wallMillis.getAsLong();
  }

  /**
   * Starts a thread that checks until it is interrupted or has called {@code lost}.
   *
   * @param host this node's address
   * @param server the run's actor, which changes in a failover
   */
  static Thread start(
      ActorSystem<?> system,
      String host,
      Supplier<ActorRef<ServerMessage>> server,
      Consumer<String> lost) {
    Runnable checking =
        () -> {
          Senses senses = new OfMember(system, host, LocalAddress.isOwn(host), server);
          ContactCheck check = new ContactCheck(senses, System::currentTimeMillis);
          try {
            String why;
            do {
              Thread.sleep(INTERVAL);
              why = check.check();
            } while (why.isEmpty());
            lost.accept(why);
          } catch (InterruptedException e) {
            // The node has ended.
          }
        };
    return Thread.ofPlatform().daemon().name("estafette-contact").start(checking);
  }

  /** Why the node must join again; empty if it need not. */
  String check() throws InterruptedException {
    long now = wallMillis.getAsLong();
    Duration gap = Duration.ofMillis(now - last);
    last = now;
    if (senses.addressGone()) {
      return senses.hasRoute() ? "this machine has a new address" : doubt("the network was gone");
    }
    if (gap.compareTo(MIN_SLEEP) >= 0) {
      doubt = "this machine slept for " + gap.toSeconds() + " s";
    }
    if (doubt.isEmpty() && !senses.coordinatorSilent()) {
      return "";
    }
    if (!senses.portOpen()) {
      return doubt("the coordinator was out of reach");
    }
    if (!doubt.isEmpty() && !senses.runAnswers()) {
      // While its heartbeats arrive, the coordinator may only be busy.
      return ++unanswered >= (senses.coordinatorSilent() ? LEAST_TRIES : MOST_TRIES)
          ? "the connection to the run has broken: " + doubt
          : "";
    }
    doubt = "";
    unanswered = 0;
    return "";
  }

  private String doubt(String why) {
    doubt = doubt.isEmpty() ? why : doubt;
    return "";
  }

  /** Behind NAT, {@code wasOwn} is false: a node advertises an address that its machine lacks. */
  private record OfMember(
      ActorSystem<?> system, String host, boolean wasOwn, Supplier<ActorRef<ServerMessage>> server)
      implements Senses {

    @Override
    public boolean addressGone() {
      return wasOwn && !LocalAddress.isOwn(host);
    }

    @Override
    public boolean hasRoute() {
      Member anchor = FailoverNotice.anchor(system);
      try {
        return anchor != null && !LocalAddress.towards(NodeActorSystem.address(anchor)).isEmpty();
      } catch (JoinException e) {
        return false;
      }
    }

    @Override
    public boolean coordinatorSilent() {
      Member anchor = FailoverNotice.anchor(system);
      return anchor != null && Cluster.get(system).state().getUnreachable().contains(anchor);
    }

    @Override
    public boolean portOpen() {
      Member anchor = FailoverNotice.anchor(system);
      return anchor != null && PortProbe.accepts(NodeActorSystem.address(anchor));
    }

    @Override
    public boolean runAnswers() throws InterruptedException {
      try {
        AskPattern.<ServerMessage, RunDescription>ask(
                server.get(), ServerMessage.DescribeRun::new, ANSWER_WITHIN, system.scheduler())
            .toCompletableFuture()
            .get();
        return true;
      } catch (ExecutionException e) {
        return false;
      }
    }
  }
}
