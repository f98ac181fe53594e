package org.estafette.algorithm.peer;

import java.util.List;
import org.estafette.algorithm.ledger.Range;

/**
 * A change in what a {@link PeerLedger} counts. Histories store the names of these components, so
 * they must not change.
 */
public sealed interface LedgerEntry {
  /**
   * The consecutive samples of a worker's round.
   *
   * @param first counted within the shard; 0 if the workers share no data
   */
  record Round(int slot, long round, int shard, long first, long samples) {}

  /**
   * The count begins, or rolls back to a saved mean of the workers' models.
   *
   * @param version the rounds in that mean
   * @param samples the samples in that mean
   * @param open the samples that the mean lacks although it has later ones
   * @param batch the samples of a whole step
   * @param shards n, where step k of shard s is step k·n + s of the data; 0 if the workers share no
   *     data, so that samples are only counted
   */
  record Restored(long version, long samples, List<Range> open, int batch, int shards)
      implements LedgerEntry {}

  /** The round counts. */
  record Counted(Round round) implements LedgerEntry {}

  /** The round no longer counts, because only workers that are gone had it. */
  record Withdrawn(Round round) implements LedgerEntry {}

  /**
   * The counted parts of a shard's step no longer count, because nobody can take its other parts.
   */
  record Repeated(int shard, long step) implements LedgerEntry {}

  /** The scripts have left the loops before that sample, so the rest of those is never assigned. */
  record Skipped(long before) implements LedgerEntry {}

  /**
   * A mean of the workers' models was taken.
   *
   * @param lacks the counted rounds that are not in it
   */
  record Mean(long version, List<Round> lacks) implements LedgerEntry {}

  /**
   * The run has counted all its samples.
   *
   * @param inOrder whether they are the first ones of the data, and not just so many
   */
  record Finished(long samples, boolean inOrder) implements LedgerEntry {}
}
