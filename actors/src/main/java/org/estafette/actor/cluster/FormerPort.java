package org.estafette.actor.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortProbe;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.section.ClusterSection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a resumed run the port that it had, because its nodes look for it there. */
final class FormerPort {
  private static final Logger LOG = LoggerFactory.getLogger(FormerPort.class);

  private FormerPort() {}

  /**
   * The configured port; if that is 0, the former one if there is one and it is free.
   *
   * @param checkpoints folder of the run's checkpoints
   */
  static int choose(ClusterSection cluster, Path checkpoints) {
    if (cluster.port() != 0 || cluster.bindPort().isPresent()) {
      return cluster.port();
    }
    int former = read(checkpoints).map(HostPort::port).orElse(0);
    String host = cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
    if (former != 0 && !PortProbe.isFree(new HostPort(host, former))) {
      LOG.warn("the run's former port {} is in use: its nodes will not find it", former);
      return 0;
    }
    return former;
  }

  private static Optional<HostPort> read(Path checkpoints) {
    try {
      Path file = file(checkpoints);
      return Files.exists(file) ? HostPort.parse(Files.readString(file).strip()) : Optional.empty();
    } catch (IOException e) {
      LOG.warn("cannot read the run's former address: {}", e.toString());
      return Optional.empty();
    }
  }

  /**
   * Records where nodes join. The newest claim does not tell, since a standby may have made it.
   *
   * @param address {@code host:port}
   */
  static void remember(Path checkpoints, String address) {
    try {
      Files.createDirectories(file(checkpoints).getParent());
      Files.writeString(file(checkpoints), address + "\n");
    } catch (IOException e) {
      LOG.warn("cannot record the run's address: {}", e.toString());
    }
  }

  private static Path file(Path checkpoints) {
    return checkpoints.resolve(ServerGenerations.FOLDER).resolve("address");
  }
}
