package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.run.TestKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class DowningWaitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final List<ActorSystem<Void>> started = new ArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);

  private ActorSystem<Void> start(Map<String, String> settings) {
    ActorSystem<Void> system =
        NodeActorSystem.start(
            Behaviors.<Void>setup(context -> {
              context.spawn(Heartbeats.create(), "heartbeats");
              return Behaviors.empty();
            }),
            TestKeys.in(ConfigReader.read(null, settings)),
            "127.0.0.1",
            0,
            List.of("worker"));
    started.add(system);
    return system;
  }

  private ActorSystem<Void> member(Map<String, String> settings) {
    ActorSystem<Void> system = start(settings);
    Cluster cluster = Cluster.get(system);
    Cluster first = Cluster.get(started.getFirst());
    cluster.manager().tell(new Join(first.selfMember().address()));
    await().atMost(TIMEOUT).until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    return system;
  }

  @AfterEach
  void end() throws Exception {
    for (ActorSystem<Void> system : started) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  @Tag("nightly")
  void shouldFinishAsSoonAsAMemberIsGone() throws Exception {
    ActorSystem<Void> here = member(Map.of());
    ActorSystem<Void> other = member(Map.of());
    new DowningWait(here).await(null, over::countDown);
    assertThat(over.getCount()).isOne();
    Cluster.get(here).manager().tell(new Down(Cluster.get(other).selfMember().address()));
    // Well before the 26 s after which the cluster would have found a dead one by itself.
    assertThat(over.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void shouldFinishAfterTheDowningTimeout() throws Exception {
    ActorSystem<Void> here =
        member(
            Map.of(
                "akka.cluster.failure-detector.acceptable-heartbeat-pause",
                "100ms",
                "akka.cluster.split-brain-resolver.stable-after",
                "100ms"));
    new DowningWait(here).await(null, over::countDown);
    assertThat(over.getCount()).isOne();
    assertThat(over.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void shouldFinishAtOnceIfTheDeadMemberWasAlreadyRemoved() throws Exception {
    DowningWait downing = new DowningWait(start(Map.of()));
    downing.removed(AddressFromURIString.parse("akka://estafette@127.0.0.1:7"));
    downing.await("127.0.0.1:8", over::countDown);
    assertThat(over.getCount()).as("another was removed").isOne();
    downing.await("127.0.0.1:7", over::countDown);
    assertThat(over.getCount()).isZero();
  }

  @Test
  void shouldFinishWhenTheActorSystemHasEnded() throws Exception {
    ActorSystem<Void> system = member(Map.of());
    DowningWait downing = new DowningWait(system);
    end();
    downing.await(null, over::countDown);
    assertThat(over.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }
}
