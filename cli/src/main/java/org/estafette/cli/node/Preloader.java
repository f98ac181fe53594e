package org.estafette.cli.node;

import java.lang.management.ManagementFactory;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads in the background what a node will need later, while it waits for the network. */
final class Preloader implements AutoCloseable {
  private final Thread thread;

  /** {@code computes} is whether the node will train in this JVM. */
  Preloader(boolean computes) {
    // Here, because SLF4J complains about loggers that are made while another thread starts it.
    Logger log = LoggerFactory.getLogger(Preloader.class);
    thread =
        Thread.ofPlatform()
            .name("estafette-preloading")
            .start(() -> {
              try {
                var _ = NodeActorSystem.reference();
                var _ =
                    ManagementFactory.getPlatformMBeanServer(); // Akka's cluster registers here.
                if (computes) {
                  var _ = GemmProviders.all();
                  var _ = RowKernels.best();
                }
              } catch (RuntimeException e) {
                log.debug("preloading failed; the first use will report it", e);
              }
            });
  }

  /** Waits for it, because a process must not exit while it loads a native library. */
  @Override
  public void close() {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
