package org.estafette.actor.cluster;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.process.Processes;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.transport.TensorPort;
import org.estafette.actor.worker.TrainingThreads;
import org.jspecify.annotations.Nullable;

/**
 * A node that joins a cluster with workers: it needs only an address, because the run's
 * configuration comes from the server.
 */
public final class WorkerNode implements AutoCloseable {
  /**
   * The resources that a node's workers share.
   *
   * @param workers number of workers
   */
  record Parts(
      long run, TrainingParts training, TensorPort port, TrainingThreads threads, int workers) {}

  private final ActorSystem<Void> system;
  private final CompletableFuture<Void> result = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<NodeMessage>> node;
  private final TrainingThreads threads = new TrainingThreads();
  private final NodeManagement management;
  private final boolean rejoins;
  private volatile @Nullable CompletableFuture<Parts> opening;

  /**
   * How a node joins.
   *
   * @param join address of any cluster node; see {@link AddressSources}
   * @param host address of this node; "auto" for the one from which the cluster is reached
   * @param port its port, 0 for a free one
   * @param key identifies its workers across restarts: a replacement under the same key takes their
   *     slots
   * @param workers number of workers
   * @param firstIndex index of its first worker in the configuration
   * @param overrides node-local settings, for example {@code data.path}
   * @param notices receives messages for the user
   * @param processes the training processes for a run number; null if this JVM trains
   */
  public record Plan(
      String join,
      String host,
      int port,
      String key,
      int workers,
      int firstIndex,
      Map<String, String> overrides,
      Consumer<String> notices,
      LongFunction<@Nullable Processes> processes) {
    /** For workers that train in this JVM. */
    public Plan(
        String join,
        String host,
        int port,
        String key,
        int workers,
        int firstIndex,
        Map<String, String> overrides,
        Consumer<String> notices) {
      this(join, host, port, key, workers, firstIndex, overrides, notices, run -> null);
    }

    /** A copy with different overrides. */
    Plan with(Map<String, String> others) {
      return at(host, others);
    }

    private Plan at(String address, Map<String, String> others) {
      return new Plan(join, address, port, key, workers, firstIndex, others, notices, processes);
    }
  }

  private WorkerNode(Plan plan, RunConfig own, AddressSource source, boolean rejoins) {
    this.rejoins = rejoins;
    CompletableFuture<ActorRef<NodeMessage>> started = new CompletableFuture<>();
    this.node = started;
    this.system =
        NodeActorSystem.start(
            Behaviors.setup(context -> {
              ActorRef<NodeMessage> node =
                  context.spawn(JoiningNode.create(this, plan, own, source), "node");
              started.complete(node);
              context.watch(node);
              return Behaviors.receive(Void.class)
                  .onSignal(
                      Terminated.class,
                      t -> {
                        if (t instanceof ChildFailed failed) {
                          result.completeExceptionally(failed.cause());
                        } else {
                          result.complete(null);
                        }
                        return Behaviors.same();
                      })
                  .build();
            }),
            own,
            plan.host(),
            plan.port(),
            List.of("worker", NodeActorSystem.roleOf(plan.key())));
    // Akka terminates a downed node's actor system without telling its actors.
    DownedNode.watch(system, result);
    try {
      this.management = NodeManagement.ofWorkers(system, own, () -> opening);
    } catch (RuntimeException e) {
      NodeActorSystem.end(system);
      closeOpened(); // The cluster may have answered already.
      throw e;
    }
    if (management.url() != null) {
      plan.notices().accept("  manage    " + management.url());
    }
  }

  /**
   * Starts a node. With host "auto" this blocks until the cluster's address is known, for at most
   * {@code cluster.timeout}.
   *
   * @throws ConfigException if the join address or a setting is invalid
   * @throws JoinException if there was no route to any of the addresses
   * @throws PortInUseException if the port is taken
   */
  public static WorkerNode start(Plan plan) {
    return start(plan, false);
  }

  /**
   * @param rejoins whether it is started again when it ends
   */
  static WorkerNode start(Plan plan, boolean rejoins) {
    AddressSources.check(plan.join());
    if (!ActorPath.isValidPathElement(plan.key())) {
      throw new ConfigException(
          "key=" + plan.key() + " (expected ASCII letters, digits, '-', '_' and '.')");
    }
    Map<String, String> settings = new HashMap<>(plan.overrides());
    RunConfig first = ConfigReader.read(null, settings);
    AddressSource source = AddressSources.parse(plan.join(), first.source());
    try {
      String host =
          plan.host().equals("auto")
              ? AdvertisedAddress.find(source, first.cluster().timeout(), plan.notices())
              : plan.host();
      settings.put("cluster.host", '"' + host + '"');
      RunConfig own = ConfigReader.read(null, settings);
      return new WorkerNode(plan.at(host, settings), own, source, rejoins);
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  /** Completed when the run is over; exceptionally if the node could not take part. */
  public CompletableFuture<Void> result() {
    return result;
  }

  /**
   * Submits the rounds in progress, waiting no longer than {@code cluster.leave-within}, and ends;
   * {@link #result} follows.
   */
  public void leave() {
    node.thenAccept(actor -> actor.tell(new NodeMessage.Leave()));
  }

  /** Leaves the cluster gracefully. */
  @Override
  public void close() {
    management.close();
    NodeActorSystem.end(system);
    closeOpened();
  }

  private void closeOpened() {
    CompletableFuture<Parts> o = opening;
    if (o != null) {
      // Wait for resources that are still being opened, or they would leak.
      o.handle((p, failure) -> p)
          .thenAccept(p -> {
            if (p != null) {
              closeParts(p);
            }
          })
          .join();
    }
  }

  private void closeParts(Parts p) {
    if (!threads.end(20)) {
      system.log().warn("a training thread did not end in 20 s");
    }
    p.port().close();
    p.training().close();
  }

  /** Whether it is started again when it ends. */
  boolean rejoins() {
    return rejoins;
  }

  TrainingThreads threads() {
    return threads;
  }

  /** Registers resources to be closed with this node. */
  void opening(CompletableFuture<Parts> parts) {
    opening = parts;
  }

  void failed(Throwable why) {
    result.completeExceptionally(why);
  }
}
