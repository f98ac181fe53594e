package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Joins an existing cluster, asks for the description of the run, opens what it needs, and starts
 * the workers.
 */
final class JoiningActor extends AbstractBehavior<NodeMessage> {
  private final WorkerRole owner;
  private final WorkerRole.Plan plan;
  private final RunConfig config;
  private final DowningWait downing;
  private final TimerScheduler<NodeMessage> timers;
  private final ClusterSearch search;
  private final NodeActors workers = new NodeActors();
  private Set<ActorRef<ServerMessage>> reachable = Set.of();
  private boolean asked;
  private boolean leaving;
  private long run;
  // Other threads read it too.
  private volatile @Nullable ActorRef<ServerMessage> server;
  private @Nullable Thread contactCheck;
  private @Nullable String over;
  private @Nullable Thread opener;

  static Behavior<NodeMessage> create(WorkerRole owner) {
    return Actors.withTimers((context, timers) -> new JoiningActor(context, timers, owner));
  }

  private JoiningActor(
      ActorContext<NodeMessage> context, TimerScheduler<NodeMessage> timers, WorkerRole owner) {
    super(context);
    context.setLoggerName(JoiningActor.class); // The search writes to the same log.
    this.owner = owner;
    this.plan = owner.plan;
    this.config = owner.own;
    this.timers = timers;
    this.search = new ClusterSearch(context, timers, owner);
    this.downing = new DowningWait(context.getSystem());
    Actors.followService(context, ServerMessage.KEY, NodeMessage.Servers::new);
    Actors.followCluster(
        context,
        ClusterEvent.MemberRemoved.class,
        e -> new NodeMessage.MemberLeft(e.member().address(), isOwnRemoval(e)));
    Actors.followCluster(context, ClusterEvent.MemberUp.class, _ -> new NodeMessage.MemberUp());
    ActorRef<NodeMessage> self = context.getSelf();
    context.spawnAnonymous(FailoverNotice.standby(why -> self.tell(new NodeMessage.RunOver(why))));
    WorkerSpawner.subscribe(
        context.getSystem(),
        context.messageAdapter(
            WorkerMessage.RunOver.class, m -> new NodeMessage.RunOver(m.reason())));
    search.begin();
  }

  @Override
  public Receive<NodeMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(NodeMessage.Addresses.class, Actors.staying(search::onAddresses))
        .onMessage(NodeMessage.NoAddresses.class, Actors.staying(search::onNoAddresses))
        .onMessage(NodeMessage.LookUp.class, Actors.staying(m -> search.lookUp()))
        .onMessage(NodeMessage.Diagnose.class, m -> orFail(search.diagnose(false)))
        .onMessage(NodeMessage.Diagnosed.class, m -> orFail(search.onDiagnosed(m)))
        .onMessage(NodeMessage.Servers.class, this::onServers)
        .onMessage(NodeMessage.MemberLeft.class, this::onMemberLeft)
        .onMessage(NodeMessage.MemberUp.class, Actors.staying(m -> onMemberUp()))
        .onMessage(NodeMessage.RunOver.class, m -> onRunOver(m.reason()))
        .onMessage(NodeMessage.ContactLost.class, m -> fail(JoinException.temporary(m.why())))
        .onMessage(NodeMessage.Described.class, this::onDescribed)
        .onMessage(NodeMessage.NoAnswer.class, m -> onNoAnswer(m.why()))
        .onMessage(NodeMessage.Opened.class, this::onOpened)
        .onMessage(NodeMessage.CannotOpen.class, m -> cannotTakePart(m.cause()))
        .onMessage(NodeMessage.TimedOut.class, m -> orFail(search.diagnose(true)))
        .onMessage(NodeMessage.Leave.class, m -> onLeave())
        .onMessage(NodeMessage.LeaveNow.class, m -> Behaviors.stopped())
        .onSignal(Terminated.class, this::onWorkerEnded)
        .onSignal(
            PostStop.class,
            s -> {
              owner.source.close();
              if (opener != null) {
                opener.interrupt(); // It may be fetching files.
              }
              if (contactCheck != null) {
                contactCheck.interrupt();
              }
              return this;
            })
        .build();
  }

  private Behavior<NodeMessage> orFail(@Nullable Throwable why) {
    return why == null ? this : fail(why);
  }

  private Behavior<NodeMessage> onServers(NodeMessage.Servers m) {
    reachable = m.reachable();
    ActorRef<ServerMessage> known = server;
    if (known != null && !reachable.isEmpty() && !reachable.contains(known)) {
      asked = false; // It may belong to another run, or have taken over this one.
    }
    if (!asked) {
      ask();
    }
    return this;
  }

  private void ask() {
    asked = !reachable.isEmpty();
    if (!asked) {
      return;
    }
    ActorRef<ServerMessage> to = reachable.iterator().next();
    getContext()
        .ask(
            RunDescription.class,
            to,
            Duration.ofSeconds(5),
            ServerMessage.DescribeRun::new,
            (answer, failure) ->
                answer != null
                    ? new NodeMessage.Described(answer, to)
                    : new NodeMessage.NoAnswer(String.valueOf(failure)));
  }

  private Behavior<NodeMessage> onNoAnswer(String why) {
    getContext().getLog().warn("the server did not describe the run, asking again: {}", why);
    ask();
    return this;
  }

  /**
   * Whether the event only means that this node is leaving the cluster. It is then notified that
   * all other members are removed, though they were neither downed nor leaving.
   */
  private static boolean isOwnRemoval(ClusterEvent.MemberRemoved e) {
    return !e.previousStatus().equals(MemberStatus.down())
        && !e.previousStatus().equals(MemberStatus.exiting());
  }

  private Behavior<NodeMessage> onMemberLeft(NodeMessage.MemberLeft m) {
    if (!m.selfLeaving()) {
      downing.removed(m.node());
    }
    ActorRef<ServerMessage> known = server;
    if (m.selfLeaving() || known == null || !known.path().address().equals(m.node())) {
      return this; // The owner learns of this node's own end from its actor system.
    }
    if (FailoverNotice.possibleWithout(getContext().getSystem(), m.node())) {
      // The workers look for its successor, and give up after a while.
      getContext().getLog().warn("the server's node {} is gone, waiting", m.node().hostPort());
      return this;
    }
    // This event also follows when this node itself was downed.
    String gone = "the coordinator " + m.node().hostPort() + " is gone";
    return fail(DownedNode.orElseAtMember(JoinException.temporary(gone), getContext().getSystem()));
  }

  private Behavior<NodeMessage> onDescribed(NodeMessage.Described m) {
    if (!reachable.contains(m.server())) {
      ask(); // It is gone; there may be another.
      return this;
    }
    if (server != null) {
      if (m.run().run() != run) {
        return fail(JoinException.temporary("another run has started in this cluster"));
      }
      server = m.server();
      return this;
    }
    server = m.server();
    run = m.run().run();
    search.found();
    rememberServers();
    if (owner.rejoins()) {
      ActorRef<NodeMessage> self = getContext().getSelf();
      contactCheck =
          ContactCheck.start(
              getContext().getSystem(),
              plan.access().host(),
              () -> Objects.requireNonNull(server),
              why -> self.tell(new NodeMessage.ContactLost(why)));
    }
    RunDescription described = m.run();
    try {
      described.checkProtocol();
    } catch (JoinException e) {
      return cannotTakePart(e);
    }
    String keys =
        KeyDifference.between(
            described.keys(), config.network().security(), owner.source.toString());
    if (!keys.isEmpty()) {
      return cannotTakePart(new ConfigException(keys));
    }
    var system = getContext().getSystem();
    CompletableFuture<NodeResources> opening =
        CompletableFuture.supplyAsync(
            () ->
                NodeResources.open(
                    system,
                    described,
                    plan,
                    config,
                    new MemberFiles(system, this::serverAddress),
                    why -> channelLost(described, why)),
            task -> opener = Thread.ofPlatform().name("estafette-opening").start(task));
    owner.opening(system, described, opening);
    getContext()
        .pipeToSelf(
            opening,
            (parts, failure) ->
                parts != null
                    ? new NodeMessage.Opened(described, parts)
                    : new NodeMessage.CannotOpen(Objects.requireNonNull(failure)));
    return this;
  }

  /** Called on any thread. */
  private String serverAddress() {
    return Objects.requireNonNull(server).path().address().hostPort().replaceFirst("^[^@]*@", "");
  }

  private void onMemberUp() {
    rememberServers();
    search.onMemberUp();
  }

  /** After a failover, the run is not where this node was told to join. */
  private void rememberServers() {
    if (server != null) {
      plan.joined()
          .servers(
              FailoverNotice.candidates(getContext().getSystem())
                  .map(NodeActorSystem::address)
                  .toList());
    }
  }

  /** Called on any thread. A shared media driver ends with the process that started it. */
  private void channelLost(RunDescription described, String why) {
    Runnable end = () -> owner.failed(JoinException.temporary(why));
    // The wait is for a standby's sake. A task that was frozen has only to join again.
    boolean alone =
        plan.access().route().invitation() != null && plan.joined().servers().size() <= 1;
    if (described.server().onThisMachine() && !alone) {
      downing.await(described.address(), end);
    } else {
      end.run();
    }
  }

  private Behavior<NodeMessage> onOpened(NodeMessage.Opened m) {
    if (leaving) {
      return Behaviors.stopped();
    }
    String route = LocalFacts.route(m.parts().port().endpoint(), m.run().server());
    workers.start(getContext(), plan, m.parts(), route);
    return this;
  }

  /** Workers end by themselves, because a script may still have work to do after its loop. */
  private Behavior<NodeMessage> onRunOver(String reason) {
    over = reason;
    return workers.anyRunning() ? this : ended();
  }

  private Behavior<NodeMessage> ended() {
    if (over != null) {
      owner.over(over);
    }
    return Behaviors.stopped();
  }

  private Behavior<NodeMessage> onLeave() {
    if (!workers.anyRunning()) {
      return Behaviors.stopped();
    }
    if (!leaving) {
      leaving = true;
      workers.leave();
      timers.startSingleTimer(new NodeMessage.LeaveNow(), config.network().cluster().leaveWithin());
    }
    return this;
  }

  /** Workers end by themselves when the run is over. Failures are reported. */
  private Behavior<NodeMessage> onWorkerEnded(Terminated ended) {
    workers.ended(ended);
    if (workers.anyRunning()) {
      return this;
    }
    Throwable failure = workers.failure();
    return failure == null ? ended() : fail(failure);
  }

  /** Tells the run too, which would otherwise never hear of this node. */
  private Behavior<NodeMessage> cannotTakePart(Throwable cause) {
    if (server != null && !(cause.getCause() instanceof RouteChange)) {
      server.tell(FailureReport.of(plan.offer().key(), plan, cause));
    }
    return fail(cause);
  }

  private Behavior<NodeMessage> fail(Throwable cause) {
    if (over != null && cause instanceof JoinException) {
      return ended(); // The coordinator has no reason to stay.
    }
    owner.failed(FailureReport.unwrapped(cause));
    return Behaviors.stopped();
  }
}
