package org.estafette.actor.control;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import akka.japi.function.Function;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The behaviours and subscriptions that many actors have. */
public final class Actors {
  private Actors() {}

  /** An actor that gives each message to the handler, and never stops by itself. */
  public static <M> Behavior<M> handling(Consumer<M> handler) {
    return Behaviors.receiveMessage(Actors.<M, M>staying(handler)::apply);
  }

  /** Handles a message or a signal, after which the actor goes on as it is. */
  public static <M, T> Function<M, Behavior<T>> staying(Consumer<M> handler) {
    return message -> {
      handler.accept(message);
      return Behaviors.same();
    };
  }

  public static <T> Behavior<T> withTimers(
      BiFunction<ActorContext<T>, TimerScheduler<T>, Behavior<T>> start) {
    return Behaviors.setup(context -> Behaviors.withTimers(timers -> start.apply(context, timers)));
  }

  /** Has the actor get a message for each of the cluster's events of that type. */
  public static <E extends ClusterDomainEvent, T> void followCluster(
      ActorContext<T> context, Class<E> events, Function<E, T> message) {
    ActorRef<E> adapter = context.messageAdapter(events, message);
    Cluster.get(context.getSystem()).subscriptions().tell(Subscribe.create(adapter, events));
  }

  /** Has the actor get a message with the reachable actors of a service whenever they change. */
  public static <S, T> void followService(
      ActorContext<T> context, ServiceKey<S> key, Function<Set<ActorRef<S>>, T> message) {
    ActorRef<Receptionist.Listing> adapter =
        context.messageAdapter(
            Receptionist.Listing.class, listing -> message.apply(listing.getServiceInstances(key)));
    context.getSystem().receptionist().tell(Receptionist.subscribe(key, adapter));
  }
}
