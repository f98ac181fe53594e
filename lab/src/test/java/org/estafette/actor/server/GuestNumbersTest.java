package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.PlayedRun.Worker;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.memory.Coverage;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.ScriptData;
import org.estafette.training.process.ScriptLoop;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever numbers a guest puts into its messages and pushes, the run goes on. */
@Tag("nightly")
@Timeout(600)
final class GuestNumbersTest {
  private static final int RUNS = Integer.getInteger("guest.runs", 4);
  private static final int MESSAGES = 400;
  private static final long[] WHOLE = {
    0,
    1,
    2,
    3,
    7,
    -1,
    -2,
    1000,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };
  private static final double[] REAL = {
    0,
    1,
    0.01,
    0.5,
    -1,
    1e6,
    1e-300,
    1e300,
    Double.MIN_VALUE,
    Double.MAX_VALUE,
    Double.NaN,
    Double.POSITIVE_INFINITY,
    Double.NEGATIVE_INFINITY
  };

  /** As at the gateway, these are the messages that name their sender's slot. */
  private static final List<Class<?>> OF_GUESTS =
      Stream.of(ServerMessage.class.getDeclaredClasses())
          .filter(Class::isRecord)
          .filter(ControlMessage.class::isAssignableFrom)
          .filter(c -> Stream.of(c.getRecordComponents()).anyMatch(f -> f.getName().equals("slot")))
          .sorted(Comparator.comparing(Class::getName))
          .toList();

  private static ActorSystem<Void> system;

  @TempDir Path dir;
  private Random random;
  private PlayedRun run;
  private Worker guest;

  @BeforeAll
  static void start() {
    system = PlayedRun.newSystem();
  }

  @AfterAll
  static void end() {
    NodeActorSystem.end(system);
  }

  @ParameterizedTest
  @CsvSource({
    "false, strategy=async tuning=on local-steps.count=auto",
    "false, strategy=async",
    "false, strategy=sync tuning=on local-steps.count=auto",
    "false, strategy=sync",
    "false, strategy=sync privacy.secure-aggregation=true",
    "false, strategy=relay tuning=on local-steps.count=auto",
    "false, strategy=relay relay.form=sweep",
    "false, strategy=gossip",
    "true, strategy=async",
    "true, strategy=sync",
    "true, strategy=relay"
  })
  void theRunShouldNeitherFailNorEnd(boolean scripts, String settings) throws Exception {

    String[] all = (settings + " workers.count=2 tokens=1000000000000").split("[ =]");
    List<String> failures = new ArrayList<>();
    for (int seed = 0; seed < RUNS; seed++) {
      random = new Random(seed);
      try (PlayedRun played =
          scripts ? PlayedRun.ofScripts(system, dir, all) : PlayedRun.builtIn(system, dir, all)) {
        run = played;
        Deque<Object> latest = new ArrayDeque<>();
        try {
          play(latest, scripts, settings.contains("relay") || settings.contains("gossip"));
        } catch (CompletionException | AssertionError e) {
          Throwable cause = e.getCause() == null ? e : e.getCause();
          failures.add(
              "%n%s at %s after %s"
                  .formatted(cause, List.of(cause.getStackTrace()).subList(0, 4), latest));
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  private void play(Deque<Object> latest, boolean scripts, boolean peers) throws Exception {
    Worker own = run.member("own");
    guest = run.guest("guest");
    if (scripts) {
      ScriptLoop loop =
          new ScriptLoop(ScriptLoop.Kind.ENDLESS, 0, -1, -1, 0, 0, 1, ScriptData.NONE);
      run.tell(new ServerMessage.LoopBegun(own.slot, 1, 1, loop));
    }
    own.pull();
    guest.pull();
    for (int i = 0; i < MESSAGES; i++) {
      int choice = random.nextInt(10);
      Worker from = choice == 0 ? own : guest;
      Object sent =
          choice > 5 ? message() : peers ? round(from, i, choice > 1) : push(from, choice > 1);
      latest.add(String.valueOf(sent));
      if (latest.size() > 2) {
        latest.remove();
      }
      if (i % 4 == 0) {
        run.tell(new ServerMessage.PingDue());
      }
      assertThat(run.goesOn()).as("the run goes on").isTrue();
      if (sent instanceof ServerMessage.Deregister
          || sent instanceof ServerMessage.OutOfData
          || sent instanceof ServerMessage.WantsToLeave) {
        guest.leave();
        guest = run.guest("guest-" + i % 3);
        guest.pull();
      }
      if (own.take(WorkerMessage.RegisterAgain.class).isPresent()) {
        own.register();
      }
    }
  }

  private @Nullable Object message() throws ReflectiveOperationException {
    Object message = any(OF_GUESTS.get(random.nextInt(OF_GUESTS.size())), "");
    if (message != null) {
      run.tell((ServerMessage) message);
    }
    return message;
  }

  private Object push(Worker from, boolean odd) throws ReflectiveOperationException {
    Header header = from.header();
    RoundReport report =
        new RoundReport(from.steps(), 32L * from.steps(), 0.1, 1, 0, 32, Coverage.ALL, 0, null);
    if (odd && random.nextInt(8) == 0) {
      header = changed(header);
    } else if (odd) {
      report = changed(report);
    }
    if (report.counted() >= 0) { // The channel drops the others.
      from.push(header, report);
    }
    return List.of(header, report);
  }

  private Object round(Worker from, int round, boolean odd) throws ReflectiveOperationException {
    WorkerMessage.ParametersWanted wanted =
        from.take(WorkerMessage.ParametersWanted.class).orElse(null);
    if (wanted != null) {
      Lease parameters = run.port.lease();
      parameters.vector().fill(0.5);
      Header header = new Header(run.number, from.id(), from.incarnation, 1, 0, wanted.id(), 0);
      run.tell(
          new ServerMessage.Deliver(
              new NeighbourModel(odd ? changed(header) : header, ExchangeTag.MODEL, parameters)));
    }
    long dealt = 0;
    for (var deal = from.take(WorkerMessage.Assign.class);
        deal.isPresent();
        deal = from.take(WorkerMessage.Assign.class)) {
      dealt = deal.get().rounds().isEmpty() ? dealt : deal.get().rounds().getFirst().number();
    }
    RoundReceipt receipt =
        new RoundReceipt(dealt, round, round, Map.of(), new byte[0], null, 1, false);
    ServerMessage.Mixed mixed =
        new ServerMessage.Mixed(
            from.slot,
            from.incarnation,
            round,
            1,
            32,
            0.1,
            2,
            0,
            1,
            0,
            1,
            0,
            0,
            odd && random.nextBoolean() ? changed(receipt) : receipt);
    mixed = odd ? changed(mixed) : mixed;
    run.tell(mixed);
    return mixed;
  }

  /** That record with any value in one of its fields. */
  private <R extends Record> R changed(R record) throws ReflectiveOperationException {
    RecordComponent[] fields = record.getClass().getRecordComponents();
    Object[] values = new Object[fields.length];
    int odd = random.nextInt(fields.length);
    for (int i = 0; i < fields.length; i++) {
      Object other = i == odd ? any(fields[i].getGenericType(), fields[i].getName()) : null;
      values[i] = other == null ? fields[i].getAccessor().invoke(record) : other;
    }
    @SuppressWarnings("unchecked")
    R result = (R) create(record.getClass(), values);
    return result == null ? record : result;
  }

  /** Null if the record refuses these values, which ends the guest's link. */
  private static @Nullable Object create(Class<?> type, Object[] values)
      throws ReflectiveOperationException {
    Class<?>[] types =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      return type.getDeclaredConstructor(types).newInstance(values);
    } catch (InvocationTargetException e) {
      return null;
    }
  }

  /** Any value that the gateway lets through for a field of that type and name. */
  private @Nullable Object any(Type type, String name) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      Type[] of = generic.getActualTypeArguments();
      Object first = any(of[0], "");
      Object last = any(of[of.length - 1], "");
      boolean empty = first == null || last == null || random.nextInt(4) == 0;
      return generic.getRawType() == Map.class
          ? (empty ? Map.of() : Map.of(first, last))
          : (empty ? List.of() : List.of(first, last));
    }
    Class<?> plain = (Class<?>) type;
    long whole = WHOLE[random.nextInt(random.nextBoolean() ? 3 : WHOLE.length)];
    if (name.equals("slot")) {
      return guest.slot;
    } else if (name.equals("incarnation")) {
      return random.nextInt(8) > 0 ? guest.incarnation : Math.min(guest.incarnation, (int) whole);
    } else if (name.equals("run")) {
      return run.number;
    } else if (plain == PeerId.class) {
      return guest.id();
    } else if (name.equals("topic")) {
      return ((Enum<?>) any(KeyMessage.Topic.class, "")).name();
    } else if (plain == Coverage.class) {
      return Coverage.ALL;
    } else if (plain.isRecord()) {
      RecordComponent[] fields = plain.getRecordComponents();
      Object[] values = new Object[fields.length];
      for (int i = 0; i < fields.length; i++) {
        boolean nullable = fields[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
        values[i] =
            nullable && random.nextBoolean()
                ? null
                : any(fields[i].getGenericType(), fields[i].getName());
        if (values[i] == null && !nullable) {
          return null;
        }
      }
      return create(plain, values);
    } else if (plain.isEnum()) {
      return plain.getEnumConstants()[random.nextInt(plain.getEnumConstants().length)];
    } else if (plain == byte[].class) {
      return new byte[List.of(0, 1, 32, 44, 1024).get(random.nextInt(5))];
    } else if (plain == int.class || plain == Integer.class) {
      return Math.clamp(whole, Integer.MIN_VALUE, Integer.MAX_VALUE);
    } else if (plain == long.class || plain == Long.class) {
      return whole;
    } else if (plain == double.class || plain == Double.class) {
      return REAL[random.nextInt(REAL.length)];
    }
    return plain == String.class
        ? List.of("", "a", "%s {}", "4-bit").get(random.nextInt(4))
        : (Object) random.nextBoolean();
  }
}
