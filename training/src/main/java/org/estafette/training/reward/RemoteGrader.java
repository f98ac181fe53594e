package org.estafette.training.reward;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.device.Cancellation;
import org.estafette.training.score.Grades;

/**
 * Has the coordinator reward the answers of one worker. A group is sent until its rewards arrive,
 * so the worker outlasts lost messages and a new coordinator.
 */
final class RemoteGrader implements Grader {
  private static final long SECOND = 1_000_000_000;
  private static final long LONGEST_WAIT = 8 * SECOND;

  /** How soon a worker that ends stops waiting. */
  private static final long POLL = SECOND / 10;

  private final Consumer<SampledGroup> coordinator;
  private final Map<Long, SampledGroup> pending = new HashMap<>();
  private final Map<Long, List<Double>> arrived = new HashMap<>();
  private long idleNanos;

  RemoteGrader(Consumer<SampledGroup> coordinator) {
    this.coordinator = coordinator;
  }

  /** A grader that judges by itself, and sends each group once, for the coordinator to check. */
  Grader checking(Grader own) {
    return step -> {
      Grades grades = own.grade(step);
      List<Double> all = Arrays.stream(grades.total()).boxed().toList();
      int each = all.size() / step.size();
      for (int i = 0; i < step.size(); i++) {
        send(step.get(i).claiming(all.subList(i * each, (i + 1) * each)));
      }
      return grades;
    };
  }

  private void send(SampledGroup group) {
    group.pieces().forEach(coordinator);
  }

  @Override
  public synchronized void beginRound() {
    pending.clear();
    arrived.clear();
    idleNanos = 0;
  }

  @Override
  public synchronized void submit(SampledGroup group) {
    pending.put(group.id(), group);
    send(group);
  }

  synchronized void receive(long id, List<Double> rewards) {
    SampledGroup group = pending.get(id);
    if (group != null && rewards.size() == group.answers().size()) {
      pending.remove(id);
      arrived.put(id, rewards);
      notifyAll();
    }
  }

  @Override
  public boolean isLate(List<SampledGroup> step, long nanos) {
    return !await(step, nanos);
  }

  @Override
  public synchronized void idle(List<SampledGroup> step, long nanos) {
    long began = System.nanoTime();
    idleNanos = await(step, nanos) ? System.nanoTime() - began : nanos;
  }

  @Override
  public synchronized long idleNanos() {
    return idleNanos;
  }

  @Override
  public synchronized Grades grade(List<SampledGroup> step) {
    for (long nanos = SECOND; !await(step, nanos); nanos = Math.min(2 * nanos, LONGEST_WAIT)) {
      step.stream().filter(this::isPending).forEach(this::send);
    }
    double[] total =
        step.stream()
            .flatMap(group -> Objects.requireNonNull(arrived.remove(group.id())).stream())
            .mapToDouble(Double::doubleValue)
            .toArray();
    return new Grades(total, Map.of(), new BitSet(), "");
  }

  private boolean isPending(SampledGroup group) {
    return pending.containsKey(group.id());
  }

  private synchronized boolean await(List<SampledGroup> step, long nanos) {
    long end = System.nanoTime() + nanos;
    while (step.stream().anyMatch(this::isPending)) {
      Cancellation.check();
      long left = end - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, POLL));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException("interrupted while waiting for rewards");
      }
    }
    return true;
  }
}
