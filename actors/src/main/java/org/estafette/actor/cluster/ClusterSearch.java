package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.estafette.actor.discovery.AddressAliases;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.ProbeResult;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster that a node is to join: looks up addresses and joins them until the run's actor
 * has described the run. While nobody answers, it diagnoses and logs why. Used by the actor's
 * thread.
 */
final class ClusterSearch {
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(2);
  private static final Duration FIRST_DIAGNOSIS = Duration.ofSeconds(6);
  private static final Duration NEXT_DIAGNOSIS = Duration.ofSeconds(15);
  private static final Duration AFTER_WELCOME = Duration.ofMillis(50);
  private static final int PROBE_MILLIS = 2000;

  private final ActorContext<NodeMessage> context;
  private final TimerScheduler<NodeMessage> timers;
  private final WorkerRole owner;
  private final WorkerRole.Plan plan;
  private final RunConfig config;
  private final AddressSource source;
  private final Executor io;
  private List<HostPort> addresses = List.of();
  private Set<HostPort> tried = Set.of();
  private String lookupProblem = "no address yet";
  private String lastReported = "";
  private boolean diagnosed;
  private boolean checkingTls;
  private boolean orphan;
  private boolean found;
  private boolean welcomed;

  ClusterSearch(
      ActorContext<NodeMessage> context, TimerScheduler<NodeMessage> timers, WorkerRole owner) {
    this.context = context;
    this.timers = timers;
    this.owner = owner;
    this.plan = owner.plan;
    this.config = owner.own;
    this.source = owner.source;
    this.io = NodeActorSystem.io(context.getSystem());
  }

  void begin() {
    timers.startSingleTimer(new NodeMessage.TimedOut(), config.network().cluster().timeout());
    timers.startSingleTimer(new NodeMessage.Diagnose(), FIRST_DIAGNOSIS);
    lookUp();
  }

  /** The run's actor has described the run. */
  void found() {
    found = true;
    timers.cancel(new NodeMessage.TimedOut());
  }

  /** The first such event says that the cluster has welcomed this node. */
  void onMemberUp() {
    if (!welcomed) {
      welcomed = true;
      // The receptionist may not have had the event yet.
      timers.startSingleTimer(new NodeMessage.LookUp(), AFTER_WELCOME);
    }
  }

  /** Looks up addresses in the background and sends the result to the actor. */
  void lookUp() {
    if (found) {
      return;
    }
    if (plan.access().route().ofTask()) {
      ServiceLookup.refresh(context.getSystem());
    }
    boolean names = diagnosed;
    CompletableFuture<NodeMessage> pending =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                List<HostPort> all = source.lookUp();
                return new NodeMessage.Addresses(all, AddressAliases.of(all, names));
              } catch (LookupException e) {
                return new NodeMessage.NoAddresses(String.valueOf(e.getMessage()));
              }
            },
            io);
    context.pipeToSelf(
        pending, (m, e) -> m != null ? m : new NodeMessage.NoAddresses(String.valueOf(e)));
  }

  void onAddresses(NodeMessage.Addresses m) {
    addresses = m.found();
    Address self = Cluster.get(context.getSystem()).selfMember().address();
    Set<HostPort> all = new LinkedHashSet<>(m.all());
    all.addAll(plan.joined().servers());
    if (!all.equals(tried) && !found) {
      tried = all;
      // Exclude this node's own address: if it came first, Akka would form a new cluster.
      List<Address> seeds =
          all.stream().map(ClusterBootstrap::address).filter(a -> !a.equals(self)).toList();
      if (!seeds.isEmpty()) {
        context.getLog().info("joining via {}", seeds);
        Cluster.get(context.getSystem()).manager().tell(new JoinSeedNodes(seeds));
        checkTls(m.all());
      }
    }
    timers.startSingleTimer(new NodeMessage.LookUp(), LOOKUP_INTERVAL);
  }

  /** Akka only logs that a connection has failed, not that the reason was the TLS handshake. */
  private void checkTls(List<HostPort> seeds) {
    // A task has the coordinator's own keys, so a handshake fails only if that has died.
    if (!checkingTls && !plan.access().route().ofTask()) {
      checkingTls = true;
      SecuritySection security = config.network().security();
      // Keys that the node has found by itself were those of a run that has ended since.
      boolean given = config.isSet("security.keys") || security.open();
      Consumer<String> refused =
          why -> owner.failed(given ? new ConfigException(why) : JoinException.temporary(why));
      new TlsDiagnosis(context.getSystem(), security, seeds.getFirst(), refused).watch();
    }
  }

  void onNoAddresses(NodeMessage.NoAddresses m) {
    lookupProblem = m.why();
    addresses = List.of();
    timers.startSingleTimer(new NodeMessage.LookUp(), LOOKUP_INTERVAL);
  }

  /**
   * Finds out in the background why nobody answers.
   *
   * @param last whether the timeout has expired
   * @return the reason to give up; null to keep waiting
   */
  @Nullable JoinException diagnose(boolean last) {
    if (found && !last) {
      return null;
    }
    boolean early = !diagnosed && !last;
    diagnosed = true;
    List<HostPort> targets = addresses;
    String problem = lookupProblem;
    AddressProbe probe =
        new AddressProbe(
            plan.access().host(), !config.network().security().keys().isEmpty(), PROBE_MILLIS);
    Cluster cluster = Cluster.get(context.getSystem());
    if (owner.rejoins() && orphaned(cluster)) {
      return JoinException.temporary(
          "the cluster that was found has no server, and none of its nodes can start one");
    }
    CompletableFuture<String> pending =
        CompletableFuture.supplyAsync(() -> why(targets, problem, probe, cluster, early), io);
    context.pipeToSelf(
        pending,
        (text, e) -> new NodeMessage.Diagnosed(text != null ? text : String.valueOf(e), last));
    if (!last) {
      timers.startSingleTimer(new NodeMessage.Diagnose(), NEXT_DIAGNOSIS);
    }
    return null;
  }

  /**
   * Whether two consecutive checks found this node in a cluster without a coordinator. A restarted
   * coordinator forms a new cluster, which this node would not notice. A node that is still joining
   * counts too: it cannot be taken in until all members that have gone are found unreachable.
   */
  private boolean orphaned(Cluster cluster) {
    boolean now = heard(cluster) && !FailoverNotice.possible(context.getSystem());
    boolean still = orphan && now;
    orphan = now;
    return still;
  }

  /**
   * @param early whether the wait is still as short as a healthy join takes on a busy machine, so
   *     that the lack of an answer is no reason for advice
   */
  private static String why(
      List<HostPort> targets,
      String lookupProblem,
      AddressProbe probe,
      Cluster cluster,
      boolean early) {
    List<ProbeResult> findings =
        heard(cluster) ? List.of() : targets.stream().map(probe::probe).toList();
    if (heard(cluster)) { // Perhaps while it probed.
      if (cluster.selfMember().status() != MemberStatus.up()) {
        return "the cluster has answered, but has not taken this node in yet";
      }
      return early
          ? "in the cluster, whose server has not answered yet"
          : "in the cluster, but it has no server; its coordinator has ended or has not started"
              + " yet";
    }
    if (targets.isEmpty()) {
      return lookupProblem;
    }
    List<String> sentences = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      HostPort target = targets.get(i);
      if (!findings.get(i).isOk()) {
        sentences.add(findings.get(i).sentence());
      } else if (early) {
        sentences.add(target + " listens, but has not answered yet");
      } else {
        sentences.add(AddressAliases.unanswered(target, probe.host(), PROBE_MILLIS).sentence());
      }
    }
    return String.join("\n", sentences);
  }

  /** Whether the cluster has welcomed this node, which proves that messages pass both ways. */
  private static boolean heard(Cluster cluster) {
    return cluster.state().getMembers().iterator().hasNext();
  }

  /** Logs a new finding. After the timeout it is the reason why the node ends. */
  @Nullable JoinException onDiagnosed(NodeMessage.Diagnosed m) {
    if (found) {
      return null;
    }
    if (m.last()) {
      return JoinException.temporary(
          Texts.format(
              "no server found via %s within %s s: %s",
              source, config.network().cluster().timeout().toSeconds(), m.text()));
    }
    if (!m.text().equals(lastReported)) {
      lastReported = m.text();
      context.getLog().warn("not joined yet: {}", lastReported);
      plan.notices().accept(plan.access().route().waiting(lastReported).aligned());
    }
    return null;
  }
}
