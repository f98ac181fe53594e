package org.estafette.actor.cluster;

import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.JoinSeedNodes;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.estafette.actor.chaos.RemotingCut;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ClusterSection;
import org.estafette.training.config.section.ClusterSection.Survivors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/** Starts, queries and terminates a node's actor system. */
public final class NodeActorSystem {
  static final String NAME = "estafette";

  /**
   * The oldest node restarts the other processes, so it survives even if it is alone or membership
   * stays unstable.
   */
  private static final Map<String, Object> OLDEST_SURVIVES =
      Map.of(
          "akka.cluster.split-brain-resolver.active-strategy",
          "keep-oldest",
          "akka.cluster.split-brain-resolver.keep-oldest.down-if-alone",
          "off",
          "akka.cluster.split-brain-resolver.down-all-when-unstable",
          "off");

  /** Akka would have a server watch nine members, but nobody else watches a job's tasks. */
  private static final Map<String, Object> WATCHES_ALL =
      Map.of("akka.cluster.failure-detector.monitored-by-nr-of-members", 100_000);

  private static final Logger LOG = LoggerFactory.getLogger(NodeActorSystem.class);

  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(20);

  /** Akka takes a second at most to say goodbye to the other nodes. */
  private static final Duration FAREWELL = Duration.ofSeconds(2);

  private NodeActorSystem() {}

  public static <T> ActorSystem<T> start(
      Behavior<T> guardian, RunConfig config, String host, int port, List<String> roles) {
    Map<String, Object> own = new TreeMap<>();
    own.put("akka.remote.artery.canonical.hostname", HostPort.canonical(host));
    own.put("akka.remote.artery.canonical.port", port);
    ClusterSection cluster = config.network().cluster();
    if (!cluster.bindHost().isEmpty()) {
      own.put("akka.remote.artery.bind.hostname", cluster.bindHost());
    }
    cluster.bindPort().ifPresent(p -> own.put("akka.remote.artery.bind.port", p));
    own.put("akka.cluster.roles", roles);
    // A node that joins learns only afterwards whether its run allows faults.
    if (config.faults().enabled()
        || (!config.isSet("faults.enabled") && roles.stream().anyMatch(WorkerRole::isKey))) {
      own.put(RemotingCut.SWITCH, true);
    }
    own.put("akka.cluster.app-version", ProtocolVersion.RELEASE);
    Config akka =
        config.source().hasPath("akka")
            ? config.source().withOnlyPath("akka")
            : ConfigFactory.empty();
    Config all =
        ConfigFactory.parseMap(own)
            .withFallback(tls(config))
            .withFallback(akka)
            // Before quick detection, which limits how long a cluster may be unstable.
            .withFallback(
                cluster.survivors() == Survivors.OLDEST
                    ? ConfigFactory.parseMap(OLDEST_SURVIVES)
                    : ConfigFactory.empty())
            .withFallback(ofRoles(roles))
            .withFallback(
                cluster.quickDetection()
                    ? ConfigFactory.parseResources("estafette-akka-quick.conf")
                    : ConfigFactory.empty())
            .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
            .withFallback(reference())
            .resolve();
    // A strategy that the user has given to Akka itself prevails.
    if (cluster.survivors() == Survivors.SERVER
        && !akka.hasPath("akka.cluster.downing-provider-class")
        && !akka.hasPath("akka.cluster.split-brain-resolver.active-strategy")) {
      all = Downing.configure(all);
    }
    try {
      return create(guardian, all);
    } catch (RuntimeException e) {
      throw explain(
          e,
          cluster.bindHost().isEmpty() ? host : cluster.bindHost(),
          cluster.bindPort().orElse(port),
          portSetting(config));
    }
  }

  private static Config ofRoles(List<String> roles) {
    if (roles.contains(LeaderGossip.TASK)) {
      return ConfigFactory.parseResources("estafette-akka-task.conf");
    }
    return roles.contains(FailoverNotice.SERVER)
        ? ConfigFactory.parseMap(WATCHES_ALL)
        : ConfigFactory.empty();
  }

  /** Starts the system of a guest, which has no cluster and serializes nothing. */
  static <T> ActorSystem<T> startAlone(Behavior<T> guardian, RunConfig config) {
    Map<String, Object> own =
        Map.of(
            "akka.actor.provider",
            "local",
            // Without the serializers and streams that the libraries would load.
            "akka.library-extensions",
            List.of());
    return create(
        guardian,
        ConfigFactory.parseMap(own)
            .withFallback(config.source().withOnlyPath("akka"))
            .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
            .withFallback(reference())
            .resolve());
  }

  /** An interrupt waits until the system has started, or Akka would print a stack trace. */
  private static <T> ActorSystem<T> create(Behavior<T> guardian, Config config) {
    BootstrapSetup setup = BootstrapSetup.create(config).withClassloader(WithoutManifests.get());
    try {
      return CompletableFuture.supplyAsync(
              () -> ActorSystem.create(guardian, NAME, setup),
              Thread.ofPlatform().name("estafette-start")::start)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** The libraries' defaults. They are parsed again whenever another class loader asks for them. */
  public static Config reference() {
    return ConfigFactory.defaultReference(WithoutManifests.get());
  }

  /**
   * Hides the jars' manifests from Akka, which reads them all to compare its modules' versions, and
   * so verifies each signed jar. The build sets these versions.
   */
  private static final class WithoutManifests extends ClassLoader {
    private static final ClassLoader OWN =
        new WithoutManifests(NodeActorSystem.class.getClassLoader());

    private WithoutManifests(ClassLoader usual) {
      super(usual);
    }

    static ClassLoader get() {
      ClassLoader usual = Thread.currentThread().getContextClassLoader();
      return usual == null || usual.equals(OWN) || usual.equals(OWN.getParent())
          ? OWN
          : new WithoutManifests(usual);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return name.equals(JarFile.MANIFEST_NAME)
          ? Collections.emptyEnumeration()
          : super.getResources(name);
    }
  }

  /** Terminates the system and waits for up to 20 seconds. */
  public static void end(ActorSystem<?> system) {
    system.terminate();
    try {
      system
          .getWhenTerminated()
          .toCompletableFuture()
          .get(TERMINATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      system.log().warn("the actor system did not end in {} s", TERMINATION_TIMEOUT.toSeconds());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Call this when a member's own actors have stopped. With TLS, Akka's transport now and then
   * fails to shut down, and keeps its port meanwhile, so its streams are aborted after a while.
   */
  static void limitFarewell(ActorSystem<?> system) {
    Runnable abort =
        () -> {
          if (!system.whenTerminated().isCompleted()) {
            system
                .classicSystem()
                .actorSelection("/system/Materializers/*")
                .tell(PoisonPill.getInstance(), null);
          }
        };
    CompletableFuture.delayedExecutor(FAREWELL.toMillis(), TimeUnit.MILLISECONDS).execute(abort);
  }

  /** Terminates the system of a node that has lost its cluster, which cannot let it leave. */
  static void abandon(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(new Down(cluster.selfMember().address()));
    if (cluster.selfMember().hasRole(LeaderGossip.TASK)) {
      // The cluster's phases would wait for seconds, and the next coordinator forms a new one.
      var _ =
          CoordinatedShutdown.get(system)
              .run(
                  CoordinatedShutdown.clusterDowningReason(),
                  Optional.of(CoordinatedShutdown.PhaseBeforeActorSystemTerminate()));
    } else {
      system.terminate();
    }
  }

  static HostPort address(Member member) {
    return new HostPort(member.address().host().get(), (Integer) member.address().port().get());
  }

  static String address(ActorSystem<?> system) {
    return Cluster.get(system).selfMember().address().hostPort().replaceFirst("^[^@]*@", "");
  }

  /** The dispatcher for blocking work. */
  static ExecutionContextExecutor io(ActorSystem<?> system) {
    return system.dispatchers().lookup(DispatcherSelector.fromConfig("estafette-io-dispatcher"));
  }

  /** Runs a task that may block after each interval, until the system ends. */
  static void repeat(ActorSystem<?> system, Duration interval, Runnable task) {
    system.scheduler().scheduleWithFixedDelay(interval, interval, task, io(system));
  }

  static Stream<Member> members(ActorSystem<?> system) {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false);
  }

  static void formCluster(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(new JoinSeedNodes(List.of(cluster.selfMember().address())));
  }

  private static Config tls(RunConfig config) {
    Require.state(
        !config.network().security().automatic(),
        "a node without keys (expected security.keys or security.open)");
    return KeyFolder.of(config.network().security())
        .map(keys -> {
          keys.warnings().forEach(LOG::warn);
          return ArteryTls.config(keys);
        })
        .orElse(ConfigFactory.empty());
  }

  /** In a run with a gateway, {@code --port} is that of the gateway. */
  private static String portSetting(RunConfig config) {
    if (config.network().cluster().bindPort().isPresent()) {
      return "--set cluster.bind-port=N";
    }
    return config.network().gateway().open() ? "--set cluster.port=N" : "--port";
  }

  static RuntimeException explain(RuntimeException e, String host, int port, String setting) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      // It begins with "Cannot", or on macOS with "Can't".
      if (String.valueOf(t.getMessage()).contains("assign requested address")) {
        return notLocal(host);
      }
      if (t instanceof BindException
          || String.valueOf(t.getMessage()).contains("Address already in use")) {
        return new PortInUseException(
            Texts.format(
                "port %s on %s is in use (expected a free one); choose another with %s, or 0 for"
                    + " any free port",
                port, host, setting));
      }
      if (t instanceof UnknownHostException || t instanceof UnresolvedAddressException) {
        return notLocal(host);
      }
    }
    return e;
  }

  private static ConfigException notLocal(String host) {
    return new ConfigException(
        "estafette.cluster.host = "
            + host
            + " is not an address of this machine; behind NAT or in a container, set"
            + " cluster.bind-host to the address to listen on, for example 0.0.0.0");
  }
}
