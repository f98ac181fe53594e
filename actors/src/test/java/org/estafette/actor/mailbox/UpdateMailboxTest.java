package org.estafette.actor.mailbox;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.InternalActorRef;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.MergingQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class UpdateMailboxTest {
  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseString(
              """
              akka.loglevel = OFF
              akka.actor.provider = local
              updates.mailbox-type = "%s"
              """
                  .formatted(UpdateMailbox.class.getName())));

  private final VectorPool pool = VectorPool.unbounded("pushes", Precision.FLOAT32, 4);
  private final Queue<Object> seen = new ConcurrentLinkedQueue<>();
  private final CountDownLatch gate = new CountDownLatch(1);

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private sealed interface Command {}

  private record Push(Update update) implements Command, UpdateEnvelope {
    @Override
    public Object with(Update other) {
      return new Push(other);
    }

    @Override
    public Object refused(Header header, Refusal reason) {
      return new Refused(header.sequence(), reason);
    }

    @Override
    public Object failed(RuntimeException cause) {
      return new Failed(requireNonNull(cause.getMessage()));
    }
  }

  private record Failed(String message) implements Command {}

  private record Refused(long sequence, Refusal reason) implements Command {}

  private record Control(int number) implements Command {}

  private record Gate() implements Command {}

  /** A user's own policy: the last in is the first out. */
  private static final class NewestFirst implements UpdateQueue {
    private final ArrayDeque<Update> waiting = new ArrayDeque<>();

    @Override
    public Admission offer(Update update) {
      if (update.header().sequence() == 13) {
        throw new IllegalStateException("13");
      }
      waiting.push(update);
      return new Admission.Accepted();
    }

    @Override
    public @Nullable Update poll() {
      if (!waiting.isEmpty() && waiting.peek().header().sequence() == 14) {
        waiting.poll().discard();
        throw new ArithmeticException("14");
      }
      return waiting.poll();
    }

    @Override
    public boolean ready() {
      return !waiting.isEmpty();
    }

    @Override
    public int size() {
      return waiting.size();
    }
  }

  private PseudoGradient push(int worker, long sequence) {
    return new PseudoGradient(
        new Header(1, PeerId.worker(worker), 1, sequence, 1, 0, 1),
        pool.lease(),
        new RoundReport(1, 1, 1, 1, 0));
  }

  private NeighbourModel model(int worker, long sequence) {
    return new NeighbourModel(
        new Header(1, PeerId.worker(worker), 1, sequence, 1, sequence, 1),
        ExchangeTag.MODEL,
        pool.lease());
  }

  private Behavior<Command> recorder() {
    return Behaviors.receiveMessage(m -> {
      switch (m) {
        case Gate g -> gate.await();
        case Push p -> {
          seen.add(name(p.update()));
          p.update().discard();
        }
        case Control c -> seen.add("control " + c.number());
        case Failed f -> seen.add(f.message());
        case Refused r -> seen.add("refused " + r.sequence() + " " + r.reason());
      }
      return Behaviors.same();
    });
  }

  private static String name(Update update) {
    return update instanceof MergedPush m
        ? "merged " + m.members().stream().map(p -> p.header().sequence()).toList()
        : "push " + update.header().sequence();
  }

  private ActorRef<Command> spawn(UpdateQueue policy) {
    MailboxRegistry.get(Adapter.toClassic(KIT.system())).choose(() -> policy);
    return KIT.spawn(recorder(), MailboxSelector.fromConfig("updates"));
  }

  /** An actor whose thread is held until {@link #open}. */
  private ActorRef<Command> held(UpdateQueue policy) {
    ActorRef<Command> actor = spawn(policy);
    actor.tell(new Gate());
    await().until(() -> queue(actor).numberOfMessages() == 0);
    return actor;
  }

  private static UpdateMessageQueue queue(ActorRef<Command> actor) {
    UpdateMessageQueue queue =
        MailboxRegistry.get(Adapter.toClassic(KIT.system())).find(Adapter.toClassic(actor));
    assertThat(queue).isNotNull();
    return requireNonNull(queue);
  }

  private void open(int expected) {
    gate.countDown();
    await().until(() -> seen.size() >= expected);
  }

  @Test
  void shouldDeliverControlMessagesFirst() {
    ActorRef<Command> actor = held(new FifoQueue(QueueOptions.of(3, 1)));
    actor.tell(new Push(push(0, 1)));
    actor.tell(new Control(1));
    actor.tell(new Push(push(0, 2)));
    actor.tell(new Control(2));
    assertThat(queue(actor).numberOfMessages()).isEqualTo(4);
    assertThat(queue(actor).waiting()).isEqualTo(2);
    open(4);
    assertThat(seen).containsExactly("control 1", "control 2", "push 1", "push 2");
    assertThat(queue(actor).hasMessages()).isFalse();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldTellTheActorOfWhatWasRefused() {
    ActorRef<Command> actor = held(new FifoQueue(QueueOptions.of(3, 1)));
    for (int i = 1; i <= 5; i++) {
      actor.tell(new Push(push(0, i)));
    }
    open(5);
    assertThat(seen)
        .containsExactly("refused 4 BACKLOG", "refused 5 BACKLOG", "push 1", "push 2", "push 3");
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldCountWhatANewerModelOfTheSameWorkerSuperseded() {
    ActorRef<Command> actor = held(new NewestOfEach());
    for (int i = 1; i <= 4; i++) {
      actor.tell(new Push(model(0, i)));
    }
    actor.tell(new Push(model(1, 1)));
    assertThat(queue(actor).superseded()).isEqualTo(3);
    open(2);
    assertThat(seen).containsExactly("push 4", "push 1");
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldMergeByThePolicysPeriodAndTrackTheCounter() {
    ActorRef<Command> actor = held(new MergingQueue(QueueOptions.of(100, 4)));
    queue(actor).advancedTo(2);
    for (int i = 1; i <= 3; i++) {
      actor.tell(new Push(push(i, i)));
    }
    open(2);
    assertThat(seen.peek()).isEqualTo("merged [1, 2]");
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldUseACustomPolicyAndSurviveItsExceptions() {
    ActorRef<Command> actor = held(new NewestFirst());
    actor.tell(new Push(push(0, 1)));
    actor.tell(new Push(push(0, 13)));
    actor.tell(new Push(push(0, 2)));
    open(3);
    assertThat(seen).containsExactly("refused 13 MAILBOX_FAILED", "push 2", "push 1");
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void aPolicyThatCannotHandOutAnUpdateShouldBeReportedToTheActor() {
    ActorRef<Command> actor = held(new NewestFirst());
    actor.tell(new Push(push(0, 14)));
    open(1);
    assertThat(seen.peek()).asString().contains("NewestFirst failed", "ArithmeticException: 14");
  }

  @Test
  void aPolicyThatFailsOnEveryUpdateShouldBeReportedToTheActor() {
    ActorRef<Command> actor = held(new NewestFirst());
    for (int i = 0; i < 16; i++) {
      actor.tell(new Push(push(i, 13)));
    }
    open(17);
    assertThat(seen.toString()).contains("16 updates in a row: java.lang.IllegalStateException");
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldLoseNoUpdateWithConcurrentSenders() throws Exception {
    ActorRef<Command> actor = spawn(new FifoQueue(QueueOptions.of(100_000, 1)));
    int senders = 8;
    int each = 500;
    List<Thread> threads = new ArrayList<>();
    for (int s = 0; s < senders; s++) {
      int sender = s;
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                for (int i = 0; i < each; i++) {
                  actor.tell(new Push(push(sender, 1L + sender * each + i)));
                }
              }));
    }
    for (Thread t : threads) {
      t.join();
    }
    open(senders * each);
    Set<Object> distinct = new HashSet<>(seen);
    assertThat(seen).hasSize(senders * each);
    assertThat(distinct).hasSize(senders * each);
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldReleaseTheUnreadUpdatesOfAStoppedActor() {
    ActorRef<Command> actor = held(new FifoQueue(QueueOptions.of(100_000, 1)));
    for (int i = 1; i <= 10; i++) {
      actor.tell(new Push(push(0, i)));
    }
    // Not through the classic system: its message would crash the typed guardian.
    ((InternalActorRef) Adapter.toClassic(actor)).stop();
    gate.countDown();
    await().until(() -> pool.outstanding() == 0);
    assertThat(seen).isEmpty();
  }

  @Test
  void shouldKeepHasMessagesAndDequeueConsistent() {
    UpdateMessageQueue queue = new UpdateMessageQueue(new NewestFirst());
    akka.actor.ActorRef nobody = Adapter.toClassic(KIT.system()).deadLetters();
    assertThat(queue.hasMessages()).isFalse();
    assertThat(queue.dequeue()).isNull();
    queue.enqueue(nobody, new akka.dispatch.Envelope(new Push(push(0, 1)), nobody));
    queue.enqueue(nobody, new akka.dispatch.Envelope(new Control(1), nobody));
    while (queue.hasMessages()) {
      assertThat(queue.dequeue()).isNotNull();
    }
    assertThat(queue.dequeue()).isNull();
    assertThat(queue.numberOfMessages()).isZero();
  }

  /** A user's queue that keeps only the newest model of each sender. */
  private static final class NewestOfEach implements UpdateQueue {
    private final SequencedMap<PeerId, Update> waiting = new LinkedHashMap<>();

    @Override
    public Admission offer(Update update) {
      Update older = waiting.put(update.header().sender(), update);
      if (older == null) {
        return new Admission.Accepted();
      }
      older.discard();
      return new Admission.Superseded(older.header());
    }

    @Override
    public @Nullable Update poll() {
      return ready() ? waiting.pollFirstEntry().getValue() : null;
    }

    @Override
    public boolean ready() {
      return !waiting.isEmpty();
    }

    @Override
    public int size() {
      return waiting.size();
    }
  }
}
