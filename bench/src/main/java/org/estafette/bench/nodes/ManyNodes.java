package org.estafette.bench.nodes;

import org.estafette.actor.cluster.WorkerRole;
import org.estafette.training.invitation.Invitation;
import java.nio.file.Path;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.actor.cluster.RejoinLoop;
import java.util.function.Consumer;
import java.util.concurrent.CountDownLatch;
import org.estafette.training.config.Settings;
import org.estafette.actor.cluster.RouteRequest;

/** Nodes in one JVM, each with its own actor system, sockets and model: RUN NODES MEMBERS. */
final class ManyNodes {
  private ManyNodes() {}

  public static void main(String[] args) throws InterruptedException {
    Invitation invitation = InvitationFile.read(InvitationFile.in(Path.of(args[0]))).orElseThrow();
    Settings own = ConfigReader.set(Map.of("management.enabled", "false", "compute.threads", "1", "compute.memory", "1TB"));
    for (int i = 0; i < Integer.parseInt(args[1]); i++) {
      String key = "node-" + i;
      CountDownLatch loaded = new CountDownLatch(1);
      Consumer<Notice> screen = notice -> {
        System.out.println(key + notice.indented());
        if (notice.label() == Label.MEMORY) {
          loaded.countDown();
        }
      };
      RouteRequest.Mode mode = i < Integer.parseInt(args[2]) ? RouteRequest.Mode.AUTO : RouteRequest.Mode.TLS;
      WorkerRole.Plan plan = new WorkerRole.Plan("the run", "auto", 0, key, 1, 0, own, screen).routed(new RouteRequest(mode, invitation, true));
      Thread.ofPlatform().name(key).start(() -> takePart(plan));
      var _ = loaded.await(5, TimeUnit.SECONDS); // Real nodes would not start on the same cores.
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
