package org.estafette.cli.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.actor.cluster.Node;
import org.estafette.actor.control.NodeNames;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.Request;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.record.RunFolder;
import org.estafette.training.wire.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * {@code node --standby}: stands by for the server of a run on another machine whose run folder is
 * shared.
 *
 * <p>While its cluster is up, the cluster decides where the server goes. A machine that dies may
 * take the cluster with it, if the majority or the oldest node is to survive. Then this node
 * continues in a new cluster, unless another process still updates the {@link HeartbeatFile}. If
 * that was a mistake, because the server's machine was only frozen, {@link ServerGenerations} ends
 * the older server.
 */
final class StandbyLoop {
  /** The server may have moved to another address meanwhile. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

  private final Path run;
  private final RunFolder folder;
  private final String name;
  private final String join;
  private final int port;
  private final Settings overrides;
  private final HeartbeatFile heartbeat;
  private final Duration dead;
  private final AtomicBoolean stopRequested = new AtomicBoolean();

  private StandbyLoop(
      Path run, RunFolder folder, String name, String join, int port, Settings overrides) {
    this.name = name;
    this.run = run;
    this.folder = folder;
    this.join = join;
    this.port = port;
    this.overrides = overrides;
    Settings timing = overrides.filter(s -> s.key().equals("cluster.takeover-after"));
    this.dead = Request.of(timing).resolve().network().cluster().takeoverAfter();
    this.heartbeat = new HeartbeatFile(folder.checkpoints(), System::nanoTime);
  }

  /**
   * Returns when the run has ended, here or elsewhere.
   *
   * @param given the cluster's address; null for that of the server which the folder names
   * @return the exit status
   */
  static int run(
      Path run, String name, @Nullable String given, String host, int port, Settings settings)
      throws Exception {
    RunFolder folder;
    try {
      folder = RunFolder.open(run);
      folder.keepPrivate();
    } catch (IOException e) {
      throw new ConfigException("--standby: " + e.getMessage());
    }
    runId(run, folder); // Fails early if there is no server to stand by for.
    String join = given != null ? given : ServerGenerations.node(folder.checkpoints()).orElse("");
    HostPort at =
        HostPort.parse(join)
            .orElseThrow(() ->
                new ConfigException("--standby with --join " + join + " (expected one HOST:PORT)"));

    String address = host.equals("auto") ? LocalAddress.towards(at) : host;
    String why = "a standby has addresses of its own";
    String own = "a machine runs only reward functions that are named on that machine";
    Settings overrides =
        settings
            .withOption("--host", "cluster.host", address)
            .withOption("--port", "cluster.port", port)
            .withDerived("cluster.bind-host", "", why)
            .withDerived("cluster.bind-port", "auto", why)
            .withDerived("cluster.join", "", why)
            .over(
                Settings.NONE
                    .withDerived("channel.host", address, why)
                    .withDerived("channel.port", 0, why)
                    .withDerived("channel.advertise", "", why)
                    .withDerived("rewards.functions", List.of(), own)
                    .withDerived("evaluation.reward", "", own));
    System.out.println("  standing by for the run in " + run + " at " + join);
    return new StandbyLoop(run, folder, name, join, port, overrides).standBy();
  }

  private int standBy() throws Exception {
    String where = join;
    while (!stopRequested.get()) {
      ServerProcess process =
          new ServerProcess(
              run,
              runId(run, folder),
              where,
              port,
              null,
              List.of("standby", NodeNames.STANDBY_ROLE + name),
              overrides,
              null,
              null,
              true,
              false,
              false);
      long began = System.nanoTime();
      try {
        return process.run(
            stop ->
                InterruptHandler.onFirst(() -> {
                  stopRequested.set(true);
                  stop.run();
                }),
            node -> checkJoinAttempt(node, began));
      } catch (ServerProcess.OutdatedException e) {
        continue;
      } catch (Exception e) {
        String why = retryReason(e);
        if (why.isEmpty() || heartbeat.silence().isEmpty()) {
          throw e;
        }
        System.out.println("  lost      " + why);
      }
      where = locateServer();
      if (where == null) {
        break;
      }
    }
    return stopRequested.get() ? ExitStatus.INTERRUPTED.code() : ExitStatus.OK.code();
  }

  /** Aborts a join attempt if the server's heartbeats have stopped or the attempt has timed out. */
  private void checkJoinAttempt(Node node, long began) {
    Optional<Duration> silence = heartbeat.silence();
    if (silence.isEmpty() || node.isMember()) {
      return;
    }
    if (silence.get().compareTo(dead) >= 0 || System.nanoTime() - began > JOIN_TIMEOUT.toNanos()) {
      throw JoinException.temporary("the run's cluster does not answer");
    }
  }

  /** Why this node has to look for the server again; empty if something else has failed. */
  private static String retryReason(Exception e) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      if (t instanceof ServerGenerations.SupersededException
          || t instanceof JoinException join && !join.isPermanent()) {
        return String.valueOf(t.getMessage());
      }
    }
    return "";
  }

  /**
   * Waits until it is known whether the server is alive.
   *
   * @return its address; empty if this node must take over; null if the run is over or this node
   *     was asked to stop
   */
  private @Nullable String locateServer() throws IOException, InterruptedException {
    InterruptHandler.onFirst(() -> stopRequested.set(true));
    while (!stopRequested.get()) {
      if (Takeover.over(folder)) {
        System.out.println("  the run is over");
        return null;
      }
      Duration silence = heartbeat.silence().orElse(Duration.ZERO);
      if (silence.compareTo(dead) >= 0) {
        System.out.println(
            "  server    no heartbeat for " + silence.toSeconds() + " s: the run continues here");
        return "";
      }
      if (silence.compareTo(HeartbeatFile.FRESH) < 0) {
        String server = ServerGenerations.node(folder.checkpoints()).orElse(join);
        System.out.println("  server    alive at " + server + ": standing by again");
        return server.equals(join) ? join : join + "," + server;
      }
      Thread.sleep(500);
    }
    return null;
  }

  private static long runId(Path run, RunFolder folder) throws IOException {
    OptionalLong number = ServerGenerations.run(folder.checkpoints());
    if (number.isEmpty()) {
      throw new ConfigException(
          "--standby " + run + ": no server has started this run yet (expected an active run)");
    }
    long protocol = ServerGenerations.protocol(folder.checkpoints());
    if (protocol != Protocol.VERSION) {
      throw JoinException.permanent(
          "the coordinator of "
              + run
              + " has another protocol than this node, which runs "
              + ProtocolVersion.OWN
              + "; upgrade Estafette on "
              + (protocol < Protocol.VERSION ? "the coordinator" : "this node"));
    }
    return number.getAsLong();
  }
}
