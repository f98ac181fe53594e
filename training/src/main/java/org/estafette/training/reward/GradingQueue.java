package org.estafette.training.reward;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.estafette.training.score.Grades;
import org.jspecify.annotations.Nullable;

/**
 * Checks and rewards the answers of one worker in another process. Each such worker has a short
 * queue and a virtual thread at the coordinator, so no actor waits, and they take turns at the
 * rewards.
 *
 * <p>A worker is quarantined for impossible answers, for claiming another reward than the
 * coordinator finds, or if a reward keeps failing for all its answers. One push may be applied
 * before a false reward is noticed. Runs without a quarantine at the coordinator dismiss the worker
 * instead. One whose groups repeatedly take much longer to judge than the others' has to pause
 * after each.
 */
public final class GradingQueue implements AutoCloseable {
  /** A worker waits for two steps at most, and may have abandoned as many. */
  private static final int KEPT_STEPS = 4;

  /** Groups take "much longer" than others beyond this factor, and a second. */
  private static final int SLOW = 10;

  /** Receives the results, on any thread. */
  public interface Listener {
    void graded(long id, List<Double> rewards);

    /** The worker is not to be trusted. This comes before the rewards of the group. */
    void rejected(String why);

    /** The run cannot go on. */
    void failed(RuntimeException cause);
  }

  /** A group from its first piece on. It is kept with its rewards, since these may get lost. */
  private static final class Received {
    final SortedMap<Integer, List<Integer>> answers = new TreeMap<>();
    boolean complete;
    @Nullable List<Double> rewards;
  }

  private final AnswerCheck check;
  private final LocalGrader grader;
  private final AnswerMonitor monitor;
  private final boolean own;
  private final Listener listener;
  private final FailureStreak failures;
  private final int capacity;
  private final LinkedHashMap<Long, Received> received = new LinkedHashMap<>();
  private final ThreadPoolExecutor thread;
  private final LocalGrader.Cost cost = new LocalGrader.Cost();
  private int slowGroups;

  GradingQueue(
      AnswerCheck check,
      LocalGrader grader,
      AnswerMonitor monitor,
      boolean own,
      Listener listener) {
    this.check = check;
    this.grader = grader;
    this.monitor = monitor;
    this.own = own;
    this.listener = listener;
    this.failures = grader.newStreak();
    this.capacity = KEPT_STEPS * check.size().problems();
    this.thread =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofVirtual().name("estafette-grading").factory());
  }

  /**
   * Takes a piece, or drops it if the queue is full. A worker that needs rewards sends it again.
   */
  public synchronized void offer(SampledGroup piece) {
    Received known = received.get(piece.id());
    if (known != null && known.complete) {
      if (known.rewards != null) {
        reply(piece, known, known.rewards);
      }
      return;
    }
    if (thread.getQueue().size() >= capacity) {
      return;
    }
    Received group = received.computeIfAbsent(piece.id(), _ -> new Received());
    if (received.size() > capacity) {
      received.pollFirstEntry();
    }
    String fault = check.ofPiece(piece);
    if (!fault.isEmpty()) {
      reject(piece, group, fault);
      return;
    }
    for (int i = 0; i < piece.answers().size(); i++) {
      group.answers.put(piece.first() + i, piece.answers().get(i));
    }
    if (group.answers.size() == check.size().group()) {
      SampledGroup whole = piece.with(0, List.copyOf(group.answers.values()));
      group.complete = true;
      thread.execute(() -> {
        try {
          judge(whole, group);
        } catch (CancellationException | InterruptedException e) {
          // The run has ended.
        } catch (RuntimeException | StackOverflowError e) {
          if (own && e instanceof RuntimeException cause) {
            listener.failed(cause);
          } else {
            reject(whole, group, "its answers cannot be judged: " + e);
          }
        }
      });
    }
  }

  private void judge(SampledGroup whole, Received group) throws InterruptedException {
    String fault = check.ofTokens(whole);
    if (!fault.isEmpty()) {
      reject(whole, group, fault);
      return;
    }
    Grades grades = own ? grader.grade(List.of(whole)) : grader.judge(List.of(whole), cost);
    fault =
        !own && failures.isTooLongWith(grades)
            ? "a reward keeps failing for all its answers"
            : check.ofClaim(whole, grades);
    if (fault.isEmpty()) {
      monitor.add(whole, grades);
      reply(whole, group, Arrays.stream(grades.total()).boxed().toList());
    } else {
      reject(whole, group, fault);
    }
    // A call cannot be shared, so whoever keeps the others waiting leaves them ever more time.
    if (cost.latest() > 1e9 + SLOW * grader.meanWithout(cost)) {
      TimeUnit.NANOSECONDS.sleep(cost.latest() * Math.min(slowGroups++, SLOW));
    }
  }

  private void reject(SampledGroup sent, Received group, String why) {
    listener.rejected(why);
    reply(sent, group, Collections.nCopies(check.size().group(), Double.NaN));
  }

  private synchronized void reply(SampledGroup sent, Received group, List<Double> rewards) {
    group.answers.clear();
    group.complete = true;
    group.rewards = rewards;
    if (sent.claimed().isEmpty()) {
      listener.graded(sent.id(), rewards);
    }
  }

  /** Drops the groups that wait. An interrupt would end the process of the functions. */
  @Override
  public void close() {
    thread.getQueue().clear();
    thread.shutdown();
  }
}
