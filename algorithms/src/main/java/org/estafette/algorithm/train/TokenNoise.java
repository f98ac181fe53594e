package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.DeviceVector;

/**
 * Replaces some input tokens with others from the same sequence, and leaves the targets alone. The
 * model cannot rely on any one token then, which delays overfitting on little text. It is unigram
 * noising (Xie et al., arXiv 1703.02573), with the sequence as the sample of the frequencies.
 */
public final class TokenNoise implements DataTransform {
  private final double share;
  private int[] original = new int[0];

  private TokenNoise(double share) {
    this.share = share;
  }

  @Override
  public void apply(Batch batch, long key, Model model, DeviceVector parameters) {
    Batch.Tokens tokens = (Batch.Tokens) batch;
    if (original.length < tokens.length()) {
      original = new int[tokens.length()];
    }
    for (int row = 0; row < tokens.size(); row++) {
      int start = row * tokens.length();
      int filled = 0;
      while (filled < tokens.length() && tokens.targets()[start + filled] != Batch.Tokens.PADDING) {
        filled++;
      }
      System.arraycopy(tokens.inputs(), start, original, 0, filled);
      for (int i = start; i < start + filled; i++) {
        if (CounterRandom.uniform(key, 2L * i) < share) {
          tokens.inputs()[i] = original[(int) CounterRandom.below(key, 2L * i + 1, filled)];
        }
      }
    }
  }

  @AutoService(DataTransformProvider.class)
  public static final class Provider implements DataTransformProvider {
    private static final Option<Double> SHARE =
        Option.number(
            "token-noise.share",
            0.05,
            Range.between(0, 1),
            "Share of the inputs that it replaces.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("token-noise", "Replaces some input tokens with others.", SHARE);
    }

    @Override
    public DataTransform create(Dataset data, OptionValues options) {
      if (!(data.newBatch(1) instanceof Batch.Tokens)) {
        throw new IllegalArgumentException(
            "data.transform = token-noise with rows of features (expected text or chats)");
      }
      if (data instanceof ExampleDataset packed && packed.examples().paired()) {
        throw new IllegalArgumentException(
            "data.transform = token-noise with preferences (expected none: both answers must follow"
                + " the same prompt)");
      }
      return new TokenNoise(options.get(SHARE));
    }
  }
}
