package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.discovery.AddressAliases;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.ProbeResult;
import org.estafette.actor.discovery.ProbeResult.Kind;
import org.estafette.actor.protocol.ProtocolVersions;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.transport.ChannelSettings;
import org.estafette.actor.wire.UpdateCodec;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.DropReason;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendOutcome;
import org.estafette.channel.TensorChannel;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Checks, without joining, whether a node could join a coordinator: that it answers, that the
 * releases are compatible, and that tensors get through.
 */
public final class JoinCheck {
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(8);
  private static final int PROBE_MILLIS = 2000;
  // No worker has this slot: the coordinator logs and drops the frame.
  private static final long UNUSED_SLOT = Long.MAX_VALUE;

  private JoinCheck() {}

  /**
   * @param target address at which a node's port is open
   * @param host address of this node
   */
  public static List<ProbeResult> of(HostPort target, String host, RunConfig own) {
    ActorSystem<Void> system =
        NodeActorSystem.start(Behaviors.empty(), own, host, 0, List.of("worker"));
    try {
      return ask(system, target, host, own);
    } finally {
      system.terminate();
    }
  }

  private static List<ProbeResult> ask(
      ActorSystem<Void> system, HostPort target, String host, RunConfig own) {
    List<CompletableFuture<RunDescription>> answers = new ArrayList<>();
    for (HostPort name : AddressAliases.of(List.of(target), true)) {
      answers.add(DescriptionActor.ask(system, name, ASK_TIMEOUT).toCompletableFuture());
    }
    RunDescription run = firstOf(answers);
    if (run == null) {
      return List.of(AddressAliases.unanswered(target, host, PROBE_MILLIS));
    }
    List<ProbeResult> all = new ArrayList<>();
    all.add(ProbeResult.ok(run.title() + " answers as " + run.address() + " and reaches " + host));
    String refusal = ProtocolVersions.own(UpdateCodec.VERSION).refusal(run.versions());
    all.add(
        refusal.isEmpty()
            ? ProbeResult.ok("its release " + run.release() + " is compatible with this one")
            : new ProbeResult(Kind.OTHER_RELEASE, refusal, "", ""));
    if (refusal.isEmpty()) {
      all.add(tensors(run, own));
    }
    return all;
  }

  private static @Nullable RunDescription firstOf(List<CompletableFuture<RunDescription>> answers) {
    CompletableFuture<RunDescription> first = new CompletableFuture<>();
    answers.forEach(a -> a.thenAccept(first::complete));
    CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .whenComplete((done, failure) -> first.cancel(false));
    try {
      return first.get(ASK_TIMEOUT.toSeconds() * 2, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | CancellationException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /** Sends an empty frame to an unused slot. Sending succeeds only if the other side responds. */
  private static ProbeResult tensors(RunDescription run, RunConfig own) {
    Endpoint to = run.server();
    if (to.udp() == null || to.onThisMachine()) {
      return ProbeResult.ok("tensors go through shared memory");
    }
    ChannelConfig config =
        ChannelSettings.own(own, run.run(), "doctor-" + ProcessHandle.current().pid());
    CompletableFuture<SendOutcome> outcome = new CompletableFuture<>();
    try (TensorChannel channel = TensorChannel.open(config, new IgnoringListener())) {
      channel.send(
          to,
          new FrameHeader(run.run(), UNUSED_SLOT, 1, 1, UNUSED_SLOT),
          new byte[0],
          null,
          0,
          (o, detail) -> outcome.complete(o));
      if (outcome.get(30, TimeUnit.SECONDS) == SendOutcome.SENT) {
        return ProbeResult.ok("tensors reach " + to.udp() + " by UDP");
      }
    } catch (ExecutionException | TimeoutException e) {
      // Reported below.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return new ProbeResult(
        Kind.NO_TENSORS,
        "no answer by UDP from " + to.udp() + ", where the coordinator receives tensors",
        "UDP open in both directions",
        "open that UDP port there (pin it with channel.port) and this node's own channel.port;"
            + " check that its channel.host is reachable from here, or behind NAT set"
            + " channel.advertise to the reachable address; channel.mtu must fit the network"
            + " (1408)");
  }

  private static final class IgnoringListener implements ChannelListener {
    @Override
    public @Nullable Lease lease(FrameHeader header, long payloadBytes) {
      return null;
    }

    @Override
    public void received(
        FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes) {
      if (payload != null) {
        payload.close();
      }
    }

    @Override
    public void refused(@Nullable FrameHeader header, DropReason reason, String detail) {}

    @Override
    public void peerLost(Endpoint peer, String why) {}

    @Override
    public void channelLost(String why, @Nullable Throwable cause) {}
  }
}
