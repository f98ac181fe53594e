package org.estafette.actor.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.GuestLink;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.files.Backoff;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.NodeKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Chooses how a node reaches its run, and starts it that way. One instance serves all attempts of a
 * node. Each attempt chooses anew, because the machine may have moved. Not thread-safe.
 */
final class RouteChoice implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration ON_DEMAND_PATIENCE = Duration.ofSeconds(5);

  /** How long an invited node tries to enter a cluster that it has found to be reachable. */
  private static final String ENTRY_TIMEOUT = "20s";

  private static final String ENTRY_TIMEOUT_OF_TASK = "60s";

  /** So many attempts to be a member go unanswered before a node settles for being a guest. */
  private static final int TRIALS = 3;

  private volatile WorkerRole.Plan plan;
  private int unansweredTrials;
  private final Backoff redials = new Backoff(FIRST_PAUSE);
  private @Nullable Invitation dialed;
  private @Nullable Dialer dialer;
  private @Nullable NodeKeys keys;

  sealed interface Way {}

  /** In the cluster. */
  record AsMember(WorkerRole.Plan plan) implements Way {}

  /**
   * Through the gateway.
   *
   * @param reason continues a sentence after "because"
   */
  record AsGuest(Dialer dialer, String reason) implements Way {
    String describe() {
      return "TLS through " + dialer.address() + ", because " + reason;
    }
  }

  public RouteChoice(WorkerRole.Plan plan) {
    this.plan = plan;
  }

  /** Uses this invitation from the next attempt on. */
  void moveTo(Invitation invitation) {
    RouteRequest route = plan.access().route();
    if (!invitation.text().equals(Objects.requireNonNull(route.invitation()).text())) {
      redials.reset();
      plan.joined().servers(List.of());
      String gateway = invitation.addresses().getFirst().toString();
      var moved =
          new RouteRequest(route.mode(), invitation, route.ownRun(), route.paired(), route.keys());
      plan = plan.via(gateway, plan.access().host(), plan.overrides()).routed(moved);
    }
  }

  /**
   * Makes one attempt to join. It may block while it looks for the run, and can be interrupted. If
   * tensors do not arrive, the node that it returns changes its route by itself.
   *
   * @param rejoins whether the caller makes another attempt when this one ends
   * @throws JoinException if the run cannot be reached
   * @throws org.estafette.training.config.setting.ConfigException if the address or a setting is
   *     invalid
   */
  JoinedNode start(boolean rejoins) {
    unansweredTrials = 0;
    return RoutedNode.follow(attempt(choose(), rejoins));
  }

  private RoutedNode.Attempt attempt(Way way, boolean rejoins) {
    return switch (way) {
      case AsMember member -> {
        Node node = WorkerRole.start(member.plan(), rejoins);
        yield new RoutedNode.Attempt(
            node,
            failure -> {
              boolean entered = node.role(WorkerRole.class).entered();
              return attempt(after(member, entered, failure), rejoins);
            });
      }
      case AsGuest guest -> {
        plan.notices().accept(Notice.of(Label.ROUTE, guest.describe()));
        yield new RoutedNode.Attempt(
            GuestNode.start(guestPlan(), guest.dialer()),
            failure -> {
              throw failure;
            });
      }
    };
  }

  /**
   * A gateway that was opened on demand ends with its process. So a node that has the cluster's
   * address soon stops dialing it, and its next attempt asks there again.
   */
  private WorkerRole.Plan guestPlan() {
    Duration patience = plan.own().network().cluster().rejoinWithin();
    if (plan.access().route().invitation() != null || patience.compareTo(ON_DEMAND_PATIENCE) <= 0) {
      return plan;
    }
    return plan.with(
        plan.overrides()
            .withDerived(
                "cluster.rejoin-within",
                ON_DEMAND_PATIENCE.toSeconds() + "s",
                "a gateway that was opened on demand ends with its process"));
  }

  /** The way to try first. With an invitation it waits for the gateway. */
  Way choose() {
    Invitation invitation = plan.access().route().invitation();
    if (invitation == null) {
      return new AsMember(plan);
    }
    Dialer gateway = dial(invitation);
    // A member knows the standbys from its cluster, and one of them may have the gateway now.
    plan.joined().servers().forEach(server -> gateway.alsoTry(server.host()));
    RunConfig own = plan.own();
    long began = System.nanoTime();
    String lastReported = "";
    while (true) {
      long attempt = System.nanoTime();
      try {
        Way way = invited(gateway, own);
        redials.reset();
        return way;
      } catch (NotAdmittedException e) {
        throw JoinException.permanent(String.valueOf(e.getMessage()));
      } catch (IOException e) {
        String why = String.valueOf(e.getMessage());
        if (Thread.currentThread().isInterrupted()
            || System.nanoTime() - began > own.network().cluster().timeout().toNanos()) {
          throw JoinException.temporary(why);
        }
        if (!why.equals(lastReported)) {
          plan.notices().accept(plan.access().route().waiting(why));
          lastReported = why;
        }
      }
      try {
        Thread.sleep(redials.next(Duration.ofNanos(System.nanoTime() - attempt)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw JoinException.temporary("interrupted while dialing " + plan.access().join());
      }
    }
  }

  /** Whether the invitation's gateway still answers for the run that has isolated this node. */
  boolean findsIsolatingRun() {
    Invitation invitation = Objects.requireNonNull(plan.access().route().invitation());
    try {
      return plan.joined().isolatedFrom(GuestLink.describe(dial(invitation)));
    } catch (IOException e) {
      return false;
    }
  }

  private Way invited(Dialer gateway, RunConfig own) throws IOException {
    GuestLink.describe(gateway).checkProtocol();
    RouteRequest.Mode mode = plan.access().route().mode();
    boolean unasked = mode == RouteRequest.Mode.AUTO && plan.access().route().paired();
    if (mode == RouteRequest.Mode.TLS || unasked) {
      return new AsGuest(
          gateway,
          unasked
              ? "paired machines take this route, unless they have --route direct"
              : MemberRoute.FORCED);
    }
    DirectTrial.Outcome outcome;
    do {
      outcome = DirectTrial.run(gateway, plan, own);
    } while (outcome instanceof DirectTrial.Guest guest && guest.unanswered() && isPatient());
    return switch (outcome) {
      case DirectTrial.Guest no when mode == RouteRequest.Mode.DIRECT -> {
        String why = "--route direct is not possible, because " + no.reason();
        if (no.unanswered()) {
          throw new IOException(why); // There is no other way, so it is tried until the timeout.
        }
        throw JoinException.temporary(why);
      }

      case DirectTrial.Guest no -> new AsGuest(gateway, no.reason());
      case DirectTrial.Member yes -> {
        forgetKeys();
        keys = yes.issued();
        Settings settings =
            plan.overrides()
                .withDerived(
                    "cluster.timeout",
                    plan.access().route().ofTask() ? ENTRY_TIMEOUT_OF_TASK : ENTRY_TIMEOUT,
                    "an invited node can still be a guest")
                .withOption("--join", "security.keys", yes.keys());
        yield new AsMember(plan.via(yes.cluster().toString(), yes.host(), settings));
      }
    };
  }

  /** The coordinator may only have been busy, as it is when many nodes join at once. */
  private boolean isPatient() {
    return ++unansweredTrials < TRIALS;
  }

  /**
   * The way to try after a member has failed.
   *
   * @param entered whether it had been in touch with the run
   * @throws RuntimeException if there is none
   */
  Way after(AsMember member, boolean entered, RuntimeException failure) {
    Invitation own = plan.access().route().invitation();
    if (failure instanceof RouteChange change) {
      String reason = String.valueOf(change.getMessage());
      Invitation invitation = change.invitation();
      if (invitation == null) {
        plan.notices().accept(Notice.of(Label.ROUTE, "joining again, because " + reason));
        return member;
      }
      Dialer gateway = dial(invitation);
      if (own == null) {
        try {
          GuestLink.describe(gateway);
        } catch (IOException e) {
          LoggerFactory.getLogger(RouteChoice.class).info("no gateway: {}", e.getMessage());
          throw MemberRoute.noRoute(
              reason,
              "the TLS port that the coordinator has opened, "
                  + gateway.address()
                  + ", cannot be reached either (gateway.port pins it)");
        }
      }
      return new AsGuest(gateway, reason);
    }
    // A busy coordinator that drops a handshake looks like one with other keys, but these are its
    // own.
    boolean unanswered =
        failure instanceof JoinException e
            ? !e.isPermanent()
            : plan.own().network().security().automatic() && failure instanceof ConfigException;
    if (own != null
        && !entered
        && plan.access().route().mode() == RouteRequest.Mode.AUTO
        && unanswered) {
      return isPatient()
          ? member
          : new AsGuest(
              dial(own), "the cluster at " + member.plan().access().join() + " does not answer");
    }
    throw failure;
  }

  /** The dialer is kept, because it learns the addresses of standbys. */
  private Dialer dial(Invitation invitation) {
    if (dialer == null || !Objects.equals(invitation, dialed)) {
      hangUp();
      dialed = invitation;
      RouteRequest route = plan.access().route();
      if (route.ofTask()) {
        dialer = HttpsDialer.direct(invitation);
      } else if (route.mode() == RouteRequest.Mode.TLS) {
        dialer = HttpsDialer.of(invitation); // It promises to listen on no port.
      } else {
        dialer = HttpsDialer.searching(invitation);
      }
    }
    return dialer;
  }

  private void hangUp() {
    if (dialer != null) {
      dialer.close();
      dialer = null;
    }
  }

  private void forgetKeys() {
    if (keys != null) {
      keys.close();
      keys = null;
    }
  }

  /** Call this after the last attempt's node is closed. */
  @Override
  public void close() {
    hangUp();
    forgetKeys();
  }
}
