package org.estafette.algorithm.path.modules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.ModulesLostException;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.algorithm.path.PathShape;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;

/** The store and its servers, whose links deliver in any order among each other. */
class RemoteModulesTest {
  /** A module of the first level takes two pieces. */
  private static final PathPlan PLAN =
      new PathPlan(
          PathShape.parse("3x2"),
          Layout.builder().add("a", (int) Pieces.ELEMENTS + 5).add("b", 37).build(),
          name -> name.equals("a") ? 0 : 1);

  private static final List<String> VECTORS = List.of("momentum", "buffer");

  private final Random random = new Random(7);
  private final VectorPool pool =
      VectorPool.unbounded("pieces", Precision.FLOAT32, Pieces.ELEMENTS);
  private final Map<Integer, ModuleServer> servers = new TreeMap<>();
  private final Map<List<Integer>, Queue<Packet>> links =
      new TreeMap<>((a, b) -> a.toString().compareTo(b.toString()));
  private Runnable whileWaiting = () -> {};
  private RemoteModules store = connect(List.of(1, 2, 3, 1, 2), 1);

  private static OuterOptimizer outer(long length) {
    return new LinearOuter(new DelayedNesterov(0.7, 0.9, 3, 0.1), length, Precision.FLOAT32);
  }

  private PacketSender sender(int from) {
    return new PacketSender() {
      @Override
      public Lease lease(long elements) {
        return pool.lease();
      }

      @Override
      public void send(int host, Packet packet) {
        links.computeIfAbsent(List.of(from, host), _ -> new ArrayDeque<>()).add(packet);
      }
    };
  }

  private RemoteModules connect(List<Integer> hostOf, long session) {
    for (int host : hostOf) {
      servers.computeIfAbsent(
          host, h -> new ModuleServer(sender(h), (_, length) -> outer(length), 1 << 24));
    }
    return new RemoteModules(PLAN, hostOf, session, sender(0), this::deliverUntil);
  }

  private void deliverUntil(BooleanSupplier condition) {
    whileWaiting.run();
    while (!condition.getAsBoolean()) {
      var busy = links.entrySet().stream().filter(e -> !e.getValue().isEmpty()).toList();
      var link = busy.get(random.nextInt(busy.size()));
      Packet packet = link.getValue().remove();
      if (link.getKey().getLast() == 0) {
        store.on(link.getKey().getFirst(), packet);
      } else {
        servers.get(link.getKey().getLast()).on(packet);
      }
    }
  }

  private static PathModel model(ModuleStore store) {
    List<Long> sizes = List.of(1L, 1L, 1L, 1L, 1L, 1L);
    return new PathModel(
        PLAN, Precision.FLOAT32, store, VECTORS, new PathModel.Rules(sizes, false, 1, false));
  }

  private static PathModel local() {
    return model(new LocalModules(PLAN, Precision.FLOAT32, m -> outer(PLAN.module(m).length())));
  }

  private Float32Vector noise() {
    Float32Vector vector = Float32Vector.allocate(PLAN.path().length());
    for (long i = 0; i < vector.length(); i++) {
      vector.set(i, random.nextFloat());
    }
    return vector;
  }

  private void start(PathModel... models) {
    Float32Vector initial = noise();
    List.of(models).forEach(model -> model.start(initial));
  }

  private void train(int pushes, PathModel... models) {
    for (int i = 0; i < pushes; i++) {
      Float32Vector delta = noise();
      int path = random.nextInt(PLAN.shape().paths());
      double weight = random.nextDouble();
      for (PathModel model : models) {
        model.apply(PLAN.shape().module(path, 0), delta, weight);
        model.apply(PLAN.shape().module(path, 1), delta, weight);
      }
    }
  }

  private static void assertSameBits(Modules seen, Modules expected) {
    for (int module = 0; module < PLAN.shape().modules(); module++) {
      for (String vector : expected.vectors()) {
        Float32Vector a = Float32Vector.allocate(PLAN.module(module).length());
        Float32Vector b = Float32Vector.allocate(a.length());
        seen.read(module, vector, a);
        expected.read(module, vector, b);
        assertThat(a.segment().mismatch(b.segment())).as("%s of %d", vector, module).isEqualTo(-1);
      }
    }
  }

  @Test
  void shouldGiveTheBitsOfTheLocalStoreAndReturnEveryPiece() {
    PathModel remote = model(store);
    PathModel local = local();
    start(remote, local);
    train(12, remote, local);

    assertSameBits(remote, local);
    Float32Vector a = noise();
    Float32Vector b = noise();
    remote.readPath(5, a);
    local.readPath(5, b);
    assertThat(a.segment().mismatch(b.segment())).isEqualTo(-1);
    assertThat(store.awaited()).isEmpty();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldKeepAllModulesAsOfOnePushWhileTrainingGoesOn() {
    PathModel remote = model(store);
    PathModel local = local();
    start(remote, local);
    train(5, remote, local);

    try (Modules held = remote.hold(true)) {
      train(8, remote);
      assertSameBits(held, local);
    }
  }

  @Test
  void shouldContinueOnOtherServersWhileOldAnswersStillArrive() {
    PathModel local = local();
    PathModel former = model(store);
    start(former, local);
    train(4, former, local);
    store.lose("server 3 is lost");

    store = connect(List.of(2, 2, 1, 2, 1), 2);
    PathModel remote = model(store);
    remote.restore(local);
    train(7, remote, local);

    assertSameBits(remote, local);
    assertThat(servers.get(1).modules()).isEqualTo(2);
  }

  @Test
  void shouldAskAllServersOfAPathBeforeWaitingForAny() {
    PathModel remote = model(store);
    start(remote);
    deliverUntil(() -> store.awaited().isEmpty());
    List<Integer> asked = new ArrayList<>();
    whileWaiting = () -> asked.addAll(asked.isEmpty() ? store.awaited() : List.of());

    remote.readPath(1, noise());

    assertThat(asked).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void shouldKeepOnlyOnePathUnderWayWhenItFillsTheServers() {
    start(model(store));

    assertThat(pool.made()).isLessThanOrEqualTo(4); // All modules are eight pieces.
  }

  @Test
  void shouldFailAWaitingReaderAndEveryLaterCallOnceAServerIsLost() {
    PathModel remote = model(store);
    start(remote);
    Modules held = remote.hold(false);
    whileWaiting = () -> store.lose("server 2 is lost");

    assertThatThrownBy(() -> held.readPath(0, noise()))
        .isInstanceOf(ModulesLostException.class)
        .hasMessage("server 2 is lost");
    assertThatThrownBy(() -> train(1, remote)).isInstanceOf(ModulesLostException.class);
  }

  @Test
  void shouldRefuseValuesFromAnotherServerOrOfAnotherSize() {
    Float32Vector into = Float32Vector.allocate(PLAN.module(3).length());
    byte[] head = new ModuleMessage.Values(1, 1, 0).head();
    whileWaiting =
        () -> {
          assertThatThrownBy(() -> store.on(2, new Packet(head, pool.lease(), 4)))
              .hasMessageContaining("expected only values that were asked for");
          assertThatThrownBy(() -> store.on(1, new Packet(head, pool.lease(), 4096)))
              .hasMessageContaining("a piece of 4096 bytes");
          assertThatThrownBy(() -> store.on(1, Packet.of(new byte[] {10})))
              .isInstanceOf(IllegalArgumentException.class);
          store.on(1, new Packet(head, pool.lease(), into.length() * Float.BYTES));
        };

    store.read(3, ModuleStore.PARAMETERS, into);

    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldNotHoldMoreThanTheServerHasOffered() {
    Packet large = Packet.of(new ModuleMessage.Hold(0, 1L << 40).head());

    assertThatThrownBy(() -> servers.get(1).on(large))
        .hasMessageContaining("expected a new one of 1 to 4194304");
  }

  @Test
  void shouldPlaceModulesEvenlyUnlessMemoryIsShort() {
    ModulePlacement placement = new ModulePlacement(PLAN, 3);
    long one = placement.bytes(List.of(0, 3, 4));
    long two = placement.bytes(List.of(0, 1));

    assertThat(placement.evenly(2)).containsExactly(List.of(0, 2), List.of(1, 3, 4));
    assertThat(placement.place(List.of(one, two)))
        .contains(List.of(List.of(0, 3, 4), List.of(1, 2)));
    assertThat(placement.place(List.of(one, one))).isEmpty();
    assertThat(placement.place(List.of())).isEmpty();
  }
}
