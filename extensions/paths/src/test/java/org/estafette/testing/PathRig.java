package org.estafette.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.View;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.path.modules.LocalModules;
import org.estafette.algorithm.path.modules.PathModel;
import org.estafette.algorithm.path.modules.SharedModules;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;

/**
 * A server with paths whose modules are one parameter each, and workers that a test drives. Rounds
 * have ten steps. Closing it checks for leaked leases.
 */
public final class PathRig implements AutoCloseable {
  public final Server server;
  public final PooledEffects effects;
  private final PathPlan plan;
  private final VectorPool pool;
  private final Map<Integer, Long> sequences = new HashMap<>();

  /** The settings, which a test changes before it starts a server. */
  public static final class Setup {
    public OuterRule rule = new Rules.Sgd(1);
    public boolean rescaled;
    public boolean bySize;
    public boolean overlap;
    public int turn = 50;
    public double initial;
    public double weight = ServerPlan.BY_SPEED;
    public UnaryOperator<ModuleStore> store = UnaryOperator.identity();
    private final List<Long> sizes;
    private final PathPlan plan;

    public Setup(PathShape shape, List<Long> sizes) {
      Layout.Builder layout = Layout.builder();
      IntStream.range(0, shape.levels()).forEach(level -> layout.add(String.valueOf(level), 1));
      this.plan = new PathPlan(shape, layout.build(), Integer::parseInt);
      this.sizes = sizes;
    }

    public PathRig synchronous(int workers) {
      return start(
          ParameterServer.synchronous(
              serverPlan(), new SharedModules(first(), model()), RoundTerms.mean(workers, 30)),
          workers);
    }

    public PathRig asynchronous(int workers) {
      return start(newServer(), workers);
    }

    /** An asynchronous server that has not started. */
    public Server newServer() {
      return new ParameterServer(serverPlan(), new SharedModules(first(), model()));
    }

    /** The synchronous server of a model without paths, with the same tensors and rule. */
    public PathRig dense(int workers) {
      return start(
          ParameterServer.synchronous(
              serverPlan(), first(), outer(plan.path().length()), RoundTerms.mean(workers, 30)),
          workers);
    }

    public PathRig start(Server server, int workers) {
      return new PathRig(server, plan, workers);
    }

    private FlatVector first() {
      FlatVector first = Float64Vector.zeros(plan.path().length());
      plan.path().tensors().forEach(t -> first.set(t.offset(), initial));
      return first;
    }

    private LinearOuter outer(long length) {
      return new LinearOuter(rule, length, Precision.FLOAT64);
    }

    private PathModel model() {
      return new PathModel(
          plan,
          Precision.FLOAT64,
          store.apply(
              new LocalModules(
                  plan, Precision.FLOAT64, module -> outer(plan.module(module).length()))),
          outer(1).vectors().keySet(),
          new PathModel.Rules(sizes, rescaled, turn, bySize));
    }

    private ServerPlan serverPlan() {
      return new ServerPlan(
              ServerRig.RUN,
              weight,
              new StalenessPolicy.Constant(),
              0,
              new LocalSteps.Fixed(10),
              GraceWindow.NONE,
              new ShardChoice.Own(),
              sizes.stream().mapToLong(size -> size).toArray(),
              1_000_000,
              ServerPlan.ScheduleScope.RUN,
              5)
          .withOverlap(overlap);
    }
  }

  private PathRig(Server server, PathPlan plan, int workers) {
    this.server = server;
    this.plan = plan;
    this.pool = VectorPool.unbounded("paths", Precision.FLOAT64, plan.path().length());
    this.effects = new PooledEffects(pool);
    server.on(new Event.Started(new View(PeerId.SERVER, 1, 1, new TreeSet<>()), 0), effects);
    for (int slot = 0; slot < workers; slot++) {
      server.on(new Event.Received(new Pull(header(slot, 0, 0), Double.NaN), 0), effects);
    }
  }

  private Header header(int slot, long version, long round) {
    long sequence = sequences.merge(slot, 1L, Long::sum);
    return new Header(ServerRig.RUN, PeerId.worker(slot), 1, sequence, 1, version, round);
  }

  /** The path of a worker's current round. */
  public int path(int slot) {
    return effects.lastTo(slot).assignment().order().shard();
  }

  /** Pushes the result of a worker's current round, with one number for each level. */
  public void push(int slot, double... delta) {
    push(slot, effects.lastTo(slot).model(), delta);
  }

  /** The same for the round of that answer. */
  public void push(int slot, GlobalModel answer, double... delta) {
    Lease lease = pool.lease();
    lease.vector().fill(0);
    for (int level = 0; level < delta.length; level++) {
      lease.vector().set(plan.path().tensors().get(level).offset(), delta[level]);
    }
    Header h = header(slot, answer.header().version(), answer.header().round());
    RoundReport report = new RoundReport(10, 1000, 5, 1.5, 0);
    server.on(new Event.Received(new PseudoGradient(h, lease, report), 0), effects);
  }

  /** Only these workers are left. */
  public void live(Integer... slots) {
    TreeSet<PeerId> live =
        Arrays.stream(slots).map(PeerId::worker).collect(Collectors.toCollection(TreeSet::new));
    server.on(new Event.PeersChanged(new View(PeerId.SERVER, 1, 1, live), 0), effects);
  }

  /** The parameters of a worker's latest answer, one for each level. */
  public double[] answer(int slot) {
    FlatVector x = effects.lastTo(slot).model().parameters().vector();
    return plan.path().tensors().stream().mapToDouble(t -> x.get(t.offset())).toArray();
  }

  /** The parameter of each module. */
  public double[] modules() {
    return values(requireNonNull(Modules.of(server.state())), ModuleStore.PARAMETERS);
  }

  /** One vector of each module. */
  public static double[] values(Modules modules, String vector) {
    FlatVector into = Float64Vector.zeros(Layout.ALIGNMENT);
    return IntStream.range(0, modules.plan().shape().modules())
        .mapToDouble(module -> {
          modules.read(module, vector, into);
          return into.get(0);
        })
        .toArray();
  }

  @Override
  public void close() {
    effects.close();
    server.close();
    assertThat(pool.outstanding()).as("leases that were not released").isZero();
  }
}
