package org.estafette.bench.nodes;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.cluster.RejoinLoop;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;

/** Nodes in one JVM, each with its own actor system, sockets and model: RUN NODES. */
final class ManyNodes {
  private ManyNodes() {}

  public static void main(String[] args) throws InterruptedException {
    Invitation invitation = InvitationFile.read(InvitationFile.in(Path.of(args[0]))).orElseThrow();
    Settings own =
        ConfigReader.set(
            Map.of("management.enabled", "false", "compute.threads", "1", "compute.memory", "1TB"));
    for (int i = 0; i < Integer.parseInt(args[1]); i++) {
      String key = "node-" + i;
      CountDownLatch loaded = new CountDownLatch(1);
      Consumer<Notice> screen =
          notice -> {
            System.out.println(key + notice.indented());
            if (notice.label() == Label.MEMORY) {
              loaded.countDown();
            }
          };

      WorkerRole.Plan plan =
          new WorkerRole.Plan("the run", "auto", 0, key, 1, 0, own, screen)
              .routed(
                  new RouteRequest(
                      RouteRequest.Mode.AUTO, invitation, true, false, Optional.empty()));
      Thread.ofPlatform().name(key).start(() -> takePart(plan));
      var _ = loaded.await(20, TimeUnit.SECONDS); // Real nodes would not start on the same cores.
    }
  }

  private static void takePart(WorkerRole.Plan plan) {
    try (RejoinLoop node = RejoinLoop.forOneRun(plan)) {
      node.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
