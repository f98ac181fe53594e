package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.SelfUp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.estafette.actor.control.Actors;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LookupException;
import org.estafette.training.config.RunConfig;

/**
 * Lets a coordinator with seed nodes join their cluster. It forms a new one only if its own address
 * is the first seed and none of the others answers: this Akka rule keeps the same seeds from
 * forming two clusters. If the cluster already has a coordinator, this one is refused.
 */
final class ClusterBootstrap {
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(2);

  sealed interface Message {}

  private record Seeds(List<HostPort> seeds) implements Message {}

  private record NoSeeds(String why) implements Message {}

  private record LookUp() implements Message {}

  private record Up(ClusterEvent.CurrentClusterState state) implements Message {}

  private record OtherCoordinator(String why) implements Message {}

  private record TimedOut() implements Message {}

  private final ActorContext<Message> context;
  private final RunConfig config;
  private final Runnable begin;
  private final Consumer<JoinException> refused;
  private final AddressSource source;
  private String lastProblem = "";
  private List<HostPort> seeds = List.of();

  private ClusterBootstrap(
      ActorContext<Message> context,
      RunConfig config,
      Runnable begin,
      Consumer<JoinException> refused) {
    this.context = context;
    this.config = config;
    this.begin = begin;
    this.refused = refused;
    this.source = AddressSources.parse(config.network().cluster().join(), config.source());
  }

  /** Calls {@code begin} once this node may start its run, or else {@code refused}. */
  static Behavior<Message> create(
      RunConfig config, Runnable begin, Consumer<JoinException> refused) {
    return Behaviors.setup(c -> new ClusterBootstrap(c, config, begin, refused).start());
  }

  private Behavior<Message> start() {
    Actors.followCluster(context, SelfUp.class, s -> new Up(s.currentClusterState()));
    lookUp();
    context.scheduleOnce(config.network().cluster().timeout(), context.getSelf(), new TimedOut());
    return Behaviors.receive(Message.class)
        .onMessage(Seeds.class, m -> found(m.seeds()))
        .onMessage(NoSeeds.class, m -> lookAgain(m.why()))
        .onMessage(LookUp.class, m -> lookUp())
        .onMessage(Up.class, m -> up(m.state()))
        .onMessage(OtherCoordinator.class, m -> refuse(m.why()))
        .onMessage(TimedOut.class, m -> refuse(timeoutMessage()))
        .onSignal(PostStop.class, Actors.staying(_ -> source.close()))
        .build();
  }

  private Behavior<Message> lookUp() {
    CompletableFuture<Message> lookup =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return new Seeds(source.lookUp());
              } catch (LookupException e) {
                return new NoSeeds(String.valueOf(e.getMessage()));
              }
            },
            NodeActorSystem.io(context.getSystem()));
    context.pipeToSelf(lookup, (m, e) -> m != null ? m : new NoSeeds(String.valueOf(e)));
    return Behaviors.same();
  }

  private Behavior<Message> found(List<HostPort> all) {
    if (!all.equals(seeds)) {
      seeds = all;
      lastProblem = "no cluster answers there";
      List<Address> addresses = all.stream().map(ClusterBootstrap::address).toList();
      Cluster.get(context.getSystem()).manager().tell(new JoinSeedNodes(addresses));
    }
    return lookAgain(lastProblem);
  }

  private Behavior<Message> lookAgain(String problem) {
    lastProblem = problem;
    context.scheduleOnce(LOOKUP_INTERVAL, context.getSelf(), new LookUp());
    return Behaviors.same();
  }

  static Address address(HostPort at) {
    return AddressFromURIString.parse("akka://" + NodeActorSystem.NAME + "@" + at);
  }

  private Behavior<Message> up(ClusterEvent.CurrentClusterState state) {
    Member self = Cluster.get(context.getSystem()).selfMember();
    Member older =
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(m -> m.hasRole("server") && !m.equals(self) && m.isOlderThan(self))
            .findFirst()
            .orElse(null);
    if (older == null) {
      begin.run();
      return Behaviors.stopped();
    }
    HostPort other = NodeActorSystem.address(older);
    context.pipeToSelf(
        DescriptionActor.ask(context.getSystem(), other, ASK_TIMEOUT),
        (run, failure) ->
            new OtherCoordinator(
                (run == null
                        ? "a coordinator that did not answer within "
                            + ASK_TIMEOUT.toSeconds()
                            + " s is already running at "
                        : run.title() + " is already running at ")
                    + other
                    + ", found by cluster.join = "
                    + source
                    + "; add this machine to it with `estafette node --join "
                    + other
                    + "`, or start another run with different seeds or none"));
    return Behaviors.same();
  }

  private String timeoutMessage() {
    Address self = Cluster.get(context.getSystem()).selfMember().address();
    boolean first = !seeds.isEmpty() && address(seeds.getFirst()).equals(self);
    return "no cluster found by cluster.join = "
        + source
        + " within "
        + config.network().cluster().timeout().toSeconds()
        + " s: "
        + lastProblem
        + (first
            ? ""
            : "; this node, "
                + NodeActorSystem.address(context.getSystem())
                + ", may form one only if its own address is the first seed");
  }

  private Behavior<Message> refuse(String why) {
    refused.accept(JoinException.permanent(why));
    return Behaviors.stopped();
  }
}
