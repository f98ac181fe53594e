package org.estafette.algorithm.coordinator;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.Choice;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Admits a run's workers, assigns its samples, and says when it is over. Each sample is unassigned,
 * held by a worker, or done, and the run is over when all are done.
 *
 * <p>The coordinator does not know how updates travel. A server asks it for a round whenever it
 * answers a push, and peers are assigned a few rounds in advance. Both {@link #withdraw} the steps
 * that were counted but will never reach the model, which are then assigned again.
 */
public final class RunCoordinator {
  private final Members members = new Members();
  private final BatchSize batchSize;
  private final int batch;
  private final @Nullable SampleLedger ledger;
  private final ExtraSteps extra;

  /** By shard, the first samples of the batches that {@link #completeBatch} has reopened. */
  private final Map<Integer, SortedSet<Long>> completedBatches = new HashMap<>();

  /** The length of the run. */
  private long runSamples;

  /**
   * The sample at which the scripts' present loop ends, where the run waits for their next loop.
   */
  private long loopSamples = Long.MAX_VALUE;

  private long doneSamples;
  private long heldSamples;
  private long doneSteps;
  private boolean cutShort;

  /**
   * @param batches the length of the run
   * @param ledger the ledger of the shared data; null if each worker goes through a shard of its
   *     own, so that samples are only counted
   */
  public RunCoordinator(BatchSize batchSize, long batches, @Nullable SampleLedger ledger) {
    this.batchSize = batchSize;
    this.batch = batchSize.samples();
    this.ledger = ledger;
    this.extra = new ExtraSteps(batch);
    this.runSamples = samplesOf(batches);
  }

  /** Converts batches to samples without overflow, since a run may have no limit. */
  private long samplesOf(long batches) {
    return Math.min(batches, Long.MAX_VALUE / batch) * batch;
  }

  public Members members() {
    return members;
  }

  /** The samples of a whole step; 1 if the data is only counted in steps. */
  public int batch() {
    return batch;
  }

  /** Whether all workers share the data, each sample of which is then assigned once. */
  public boolean sharesData() {
    return ledger != null;
  }

  /** The ledger of a run that {@link #sharesData}. */
  public SampleLedger ledger() {
    return Objects.requireNonNull(ledger);
  }

  /** Which of the shared samples the worker may get. */
  public Choice choice(PeerId worker, boolean onlyFresh) {
    // After the run was shortened, returned samples may lie beyond its end.
    long end = Math.max(totalSamples(), ledger().shards() == 1 ? ledger().fresh(0) : 0);
    return new Choice(end, !members.divides(worker), onlyFresh);
  }

  /** Cuts the work down to the samples that the run has left. */
  public Work limit(PeerId worker, Work work) {
    long left = unassignedSamples();
    int ofStep =
        (int) (members.divides(worker) ? Math.min(left, work.samplesOfStep(batch)) : batch);
    return new Work(Math.clamp(left / ofStep, 1, work.steps()), (double) ofStep / batch);
  }

  /**
   * Assigns consecutive shared samples for that work, or for less.
   *
   * @param onlyFresh whether the worker must leave returned samples to other workers
   * @return null if the shard has none left for the worker
   */
  public @Nullable Samples assign(PeerId worker, int shard, Work work, boolean onlyFresh) {
    Samples samples =
        ledger().take(worker.slot(), shard, limit(worker, work), choice(worker, onlyFresh));
    if (samples != null) {
      hold(samples);
    }
    return samples;
  }

  /** Records samples that a worker has got without {@link #assign}. */
  public void hold(Samples samples) {
    heldSamples += samples.count();
  }

  /** Records that a worker no longer holds samples, which another worker still has. */
  public void release(Samples samples) {
    heldSamples -= samples.count();
  }

  /** Forgets which samples the workers hold, before a saved state calls {@link #hold} again. */
  public void releaseAll() {
    heldSamples = 0;
  }

  /**
   * Takes back the samples of a round that will not count.
   *
   * @param spoiled whether its update was unusable, so that only trusted workers may get them
   */
  public void takeBack(int shard, Samples samples, boolean spoiled) {
    release(samples);
    if (ledger != null) {
      ledger.giveBack(shard, samples, spoiled);
    }
  }

  /**
   * Counts the first {@code steps} of a round, and takes the other samples back. It takes all of
   * them back if the worker has trained on its own data in their place.
   *
   * @return the samples that count
   */
  public Samples count(PeerId worker, int shard, Samples assigned, int steps) {
    boolean isExtra = members.takesExtraSteps(worker);
    if (isExtra) {
      extra.add(worker.slot(), doneSamples, steps);
    }
    Samples done = new Samples(assigned.first(), isExtra ? 0 : steps, assigned.ofStep());
    if (done.steps() < assigned.steps()) {
      takeBack(shard, assigned.after(done.steps()), false);
      release(done);
    } else {
      release(assigned);
    }
    doneSteps += done.steps();
    doneSamples += done.count();
    return done;
  }

  /** Takes samples out of the count, to be assigned again, because the model lacks them. */
  public void withdraw(int shard, Samples counted) {
    doneSteps -= counted.steps();
    long from = counted.first();
    long to = from + counted.count();
    if (!counted.areWholeBatches(batch)) {
      for (long completed : completedBatches.getOrDefault(shard, Collections.emptySortedSet())) {
        if (completed < to && completed + batch > from) {
          uncount(shard, from, completed);
          from = completed + batch;
        }
      }
    }
    uncount(shard, from, to);
  }

  private void uncount(int shard, long from, long to) {
    if (from < to) {
      doneSamples -= to - from;
      if (ledger != null) {
        ledger.giveBack(shard, new Samples(from, 1, Math.toIntExact(to - from)), false);
      }
    }
  }

  /** See {@link SampleLedger#completeBatch}. The samples that are repeated no longer count. */
  public void completeBatch(int shard) {
    completedBatches
        .computeIfAbsent(shard, _ -> new TreeSet<>())
        .add(ledger().next(shard) / batch * batch);
    doneSamples -= ledger().completeBatch(shard);
  }

  /** Whether a worker with extra steps must wait for the shared data to catch up. */
  public boolean isAhead(PeerId worker) {
    return members.takesExtraSteps(worker) && extra.isAhead(worker.slot(), doneSamples);
  }

  /** The next step in the own data of a worker with extra steps. */
  public long nextExtraStep(PeerId worker) {
    return extra.next(worker.slot(), doneSamples);
  }

  /** The steps that are in the model, whatever their size. */
  public long stepsDone() {
    return doneSteps;
  }

  /** The samples that are in the model. */
  public long samplesDone() {
    return doneSamples;
  }

  /** The whole batches that are in the model, which is the position in the run and its schedule. */
  public long position() {
    return doneSamples / batch;
  }

  /** The samples up to which the run can go now, which are fewer if a script's loop ends sooner. */
  public long totalSamples() {
    return Math.min(runSamples, loopSamples);
  }

  /** {@link #totalSamples} in batches. */
  public long total() {
    return Math.ceilDiv(totalSamples(), batch);
  }

  /** The batches that are not in the model yet. */
  public long remaining() {
    return total() - position();
  }

  /** The samples that are done, or held by a worker. */
  public long assignedSamples() {
    return doneSamples + heldSamples;
  }

  /** The samples that are neither done nor held by a worker. */
  public long unassignedSamples() {
    return totalSamples() - assignedSamples();
  }

  /** {@link #unassignedSamples} in batches. */
  public long unassigned() {
    return Math.ceilDiv(unassignedSamples(), batch);
  }

  /** Whether unassigned samples are left. */
  public boolean available() {
    return unassignedSamples() > 0;
  }

  /** Whether all samples are done, at least until a script opens its next loop. */
  public boolean exhausted() {
    return doneSamples >= totalSamples();
  }

  /** Whether the whole run is done, and not only a script's loop. */
  public boolean finished() {
    return doneSamples >= runSamples;
  }

  /** Whether the run was told to {@link #end}. */
  public boolean isCutShort() {
    return cutShort;
  }

  /** The length of the whole run, in batches. */
  public long length() {
    return Math.ceilDiv(runSamples, batch);
  }

  /** Gives the run another {@link #length}. */
  public void resize(long batches) {
    runSamples = samplesOf(batches);
    cutShort = false;
  }

  /** Ends the run with the samples that are assigned already. */
  public void end() {
    runSamples = assignedSamples();
    cutShort = true;
  }

  /** Begins a loop of the users' scripts, and skips the samples that earlier loops have left. */
  public void open(Loop loop) {
    doneSamples += ledger().open(loop);
    loopSamples = samplesOf(ledger().loop().end());
  }

  /** The sample count for a checkpoint; 0 if it follows from the steps and these tokens. */
  public long samplesToSave(long tokens) {
    return doneSamples == batchSize.samplesIn(doneSteps, tokens, 0) ? 0 : doneSamples;
  }

  /**
   * Goes on from a saved model, while no worker holds samples.
   *
   * @param missing the shared samples that the model lacks, although it has later ones
   * @param held the number of further missing samples, which restored workers will {@link #hold}
   */
  public void restore(long steps, long samples, List<Range> missing, long held) {
    doneSteps = steps;
    doneSamples = samples;
    completedBatches.clear();
    releaseAll();
    if (ledger != null) {
      ledger.restore(samples + held, missing);
    }
  }
}
