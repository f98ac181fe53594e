package org.estafette.algorithm.data;

import java.util.List;

/**
 * The tokens of a corpus that no machine need hold whole. Each of its sources consists of blocks,
 * which are fetched when they are needed. Thread-safe.
 */
public interface CorpusBlocks {
  /**
   * What is known of a source before its blocks are read.
   *
   * @param tokens the training tokens of each block
   * @param counted whether those are exact. Otherwise only the first is, and the rest are estimates
   * @param heldOut its validation tokens, which come with the first block; 0 if it has none
   * @param heldOutBytes their size as text
   */
  record Source(String name, long[] tokens, boolean counted, long heldOut, long heldOutBytes) {}

  /** In the order of the run's paths. */
  List<Source> sources();

  /** The training tokens of each block as they were estimated before it was counted. */
  long[] estimates(int source);

  /**
   * A word that is the same for two sources with the same blocks, wherever their files lie. Its
   * part before a dot depends only on the names and sizes of the files, and on the number of
   * blocks.
   */
  String identity(int source);

  /**
   * The true number of a block's training tokens. It waits until the block is there. A damaged
   * block may have fewer than were counted.
   */
  long tokens(int source, int block);

  /**
   * Copies tokens of a block, in which the held-out ones follow those for training. It may wait.
   */
  void read(int source, int block, long from, int count, int[] into, int at);

  /** The block will be needed next. */
  void expect(int source, int block);

  /** The block will not be needed again soon. */
  void finished(int source, int block);

  /**
   * Whether a block goes on in the files where the one before it ends, as in compressed files. Such
   * a chain of blocks is best read in order and from its first block, since a reader that begins
   * elsewhere has to pass over all before. Block 1 never continues block 0.
   */
  default boolean continues(int source, int block) {
    return false;
  }

  /**
   * Is called for each window that repeats text because its block has fewer tokens than expected.
   *
   * @param tokens those of the window
   */
  void fellShort(int source, int tokens);
}
