package org.estafette.training.feature.stages;

import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * Stands in for the data and its tokenizer on a stage host, which has neither. A model is made from
 * their sizes alone.
 */
record VocabularyOnly(int vocabulary, int context) implements Dataset, Tokenizer {
  private static IllegalArgumentException absent() {
    return new IllegalArgumentException(
        "it reads the data or the tokenizer, which a stage does not have (expected a model that"
            + " needs only the size of the vocabulary)");
  }

  @Override
  public Tokenizer tokenizer() {
    return this;
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Tokens.of(size, context);
  }

  @Override
  public int shards() {
    throw absent();
  }

  @Override
  public long shardTokens(int shard) {
    throw absent();
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    throw absent();
  }

  @Override
  public void fillValidation(Batch batch, long step) {
    throw absent();
  }

  @Override
  public long validationBatches(int batchSize) {
    throw absent();
  }

  @Override
  public int[] encode(String text) {
    throw absent();
  }

  @Override
  public String decode(int... tokens) {
    throw absent();
  }

  @Override
  public int[] beginning() {
    return new int[0];
  }

  @Override
  public OptionalInt end() {
    return OptionalInt.empty();
  }

  @Override
  public Set<Integer> stops() {
    return Set.of();
  }

  @Override
  public Map<String, byte[]> files() {
    return Map.of();
  }
}
