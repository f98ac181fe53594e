package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.View;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.PooledEffects;
import org.junit.jupiter.api.Test;

final class ServerScheduleTest {
  private static final PeerId FIRST = PeerId.worker(0);
  private static final PeerId SECOND = PeerId.worker(1);

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, 1);
  private final PooledEffects effects = new PooledEffects(pool);

  /** The first worker has got a round of twenty steps, and then the second has joined. */
  private long roundToEnd(LocalSteps schedule) {
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Constant(),
            0,
            schedule,
            GraceWindow.NONE,
            new ShardChoice.Own(),
            new long[] {1},
            10_000,
            ServerPlan.ScheduleScope.RUN,
            0);
    LinearOuter outer = new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT32);
    try (Server server =
            new ForwardingServer(new ParameterServer(plan, Float32Vector.allocate(1), outer));
        effects) {
      server.on(new Event.Started(view(FIRST), 0), effects);
      pull(server, FIRST);
      assertThat(effects.lastTo(0).assignment().order().steps()).isEqualTo(20);
      assertThat(ServerSchedule.roundToEnd(server, FIRST)).as("while it is alone").isZero();

      server.on(new Event.PeersChanged(view(FIRST, SECOND), 0), effects);
      pull(server, SECOND);
      assertThat(ServerSchedule.roundToEnd(server, SECOND)).isZero();
      return ServerSchedule.roundToEnd(server, FIRST);
    }
  }

  private static View view(PeerId... live) {
    return new View(PeerId.SERVER, 1, 1, new TreeSet<>(List.of(live)));
  }

  private void pull(Server server, PeerId worker) {
    server.on(new Event.Received(new Pull(new Header(1, worker, 1, 1, 1, 0, 0), 1), 0), effects);
  }

  @Test
  void aLoneWorkersLongRoundShouldEndWhenAnotherJoins() {
    assertThat(roundToEnd(new LocalSteps.ByCost(20, 0.3))).isEqualTo(1);
  }

  @Test
  void stepsThatTheUserHasFixedShouldAllBeTaken() {
    assertThat(roundToEnd(new LocalSteps.Fixed(20))).isZero();
  }
}
