package org.estafette.simulation.chain;

import java.util.function.ToLongFunction;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.stage.chain.StageWork;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * A stage's work without the arithmetic. Its stage makes the same operations and sends packets of
 * the same sizes, so a {@link VirtualChain} of such stages tells how long a round will take.
 *
 * @param length elements of the stage's slice
 * @param boundaries gives the elements that cross a boundary for a micro-batch
 */
public record DryStageWork(long length, ToLongFunction<Batch.Tokens> boundaries)
    implements StageWork {
  @Override
  public int moments() {
    return 0;
  }

  @Override
  public void write(int vector, long offset, Float32Vector from) {}

  @Override
  public void read(int vector, long offset, Float32Vector into) {}

  @Override
  public long boundary(Batch.Tokens batch) {
    return boundaries.applyAsLong(batch);
  }

  @Override
  public void beginGradient() {}

  @Override
  public void forward(
      int slot, Batch.Tokens batch, @Nullable Float32Vector in, Float32Vector out) {}

  @Override
  public void backward(int slot, int stash, Float32Vector dOut, @Nullable Float32Vector dIn) {}

  @Override
  public double lossAndBackward(
      Batch.Tokens batch, @Nullable Float32Vector in, double scale, @Nullable Float32Vector dIn) {
    return 0;
  }

  @Override
  public double squaredGradient(long offset, long count) {
    return 0;
  }

  @Override
  public void stash(int stash) {}

  @Override
  public void step(double rate, long number, double gradientScale) {}

  @Override
  public boolean endRound() {
    return true;
  }

  @Override
  public void resetMoments() {}

  @Override
  public void close() {}
}
