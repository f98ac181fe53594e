package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.ddata.ORMultiMapKey;
import akka.cluster.ddata.Replicator;
import java.time.Duration;

/**
 * Has a job's task read the receptionist's registrations from the oldest member, its coordinator.
 * It does not gossip, for the reason in {@link LeaderGossip}, and the coordinator's gossip reaches
 * one of a hundred tasks only every 20 s.
 */
final class ServiceLookup {
  private static final String REPLICATOR = "/system/clusterReceptionist/replicator";
  private static final String KEYS = "akka.cluster.typed.receptionist.distributed-key-count";

  /** This node and one other. After a fifth of the time, Akka would ask ten more. */
  private static final Replicator.ReadFrom OLDEST =
      new Replicator.ReadFrom(2, Duration.ofMinutes(1));

  private ServiceLookup() {}

  /** The receptionist's subscribers get what is found. */
  static void refresh(ActorSystem<?> system) {
    for (int i = 0; i < system.settings().config().getInt(KEYS); i++) {
      Adapter.toClassic(system)
          .actorSelection(REPLICATOR)
          .tell(
              new Replicator.Get<>(ORMultiMapKey.create("ReceptionistKey_" + i), OLDEST),
              Adapter.toClassic(system.ignoreRef()));
    }
  }
}
