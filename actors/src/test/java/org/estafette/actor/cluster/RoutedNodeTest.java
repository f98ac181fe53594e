package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.junit.jupiter.api.Test;

class RoutedNodeTest {
  private static final RoutedNode.Successor NONE =
      failure -> {
        throw failure;
      };

  private final FakeNode first = new FakeNode();
  private final FakeNode second = new FakeNode();

  private static final class FakeNode implements JoinedNode {
    final CompletableFuture<RunResult> result = new CompletableFuture<>();
    volatile int closed;

    @Override
    public void lose(JoinException why) {
      result.completeExceptionally(why);
    }

    @Override
    public CompletableFuture<RunResult> result() {
      return result.copy();
    }

    @Override
    public void stop(RunEnd end) {
      result.complete(new RunResult(end, null, ""));
    }

    @Override
    public synchronized void close() {
      closed++;
    }
  }

  @Test
  void theNextNodeStartsWhenTheFailedOneIsClosedAndGivesTheResult() throws Exception {
    RoutedNode.Successor next =
        failure -> {
          assertThat(first.closed).isEqualTo(1);
          return new RoutedNode.Attempt(second, NONE);
        };
    try (RoutedNode node = RoutedNode.follow(new RoutedNode.Attempt(first, next))) {
      second.stop(new RunEnd.Other("over"));
      first.result.completeExceptionally(new RouteChange("no UDP", null));
      assertThat(node.result().get(30, TimeUnit.SECONDS).reason()).isEqualTo("over");
    }
    assertThat(first.closed).isEqualTo(1);
    assertThat(second.closed).isEqualTo(1);
  }

  @Test
  void withoutAnotherRouteTheFailureIsTheResult() {
    try (RoutedNode node = RoutedNode.follow(new RoutedNode.Attempt(first, NONE))) {
      JoinException gone = JoinException.temporary("gone");
      first.result.completeExceptionally(gone);
      assertThatThrownBy(() -> node.result().get(30, TimeUnit.SECONDS)).hasCause(gone);
    }
    assertThat(first.closed).isEqualTo(1);
  }

  @Test
  void aStopBetweenTwoNodesInterruptsTheStartAndReachesTheNewNode() throws Exception {
    CountDownLatch starting = new CountDownLatch(1);
    RoutedNode.Successor slow =
        failure -> {
          starting.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          return new RoutedNode.Attempt(second, NONE);
        };
    try (RoutedNode node = RoutedNode.follow(new RoutedNode.Attempt(first, slow))) {
      first.result.completeExceptionally(new RouteChange("no UDP", null));
      starting.await();
      node.stop(RunEnd.INTERRUPTED);
      assertThat(node.result().get(30, TimeUnit.SECONDS).reason()).isEqualTo("interrupted");
    }
    assertThat(second.closed).isEqualTo(1);
  }

  @Test
  void closingEndsANodeThatStillRuns() {
    RoutedNode.follow(new RoutedNode.Attempt(first, NONE)).close();
    assertThat(first.closed).isEqualTo(1);
  }
}
