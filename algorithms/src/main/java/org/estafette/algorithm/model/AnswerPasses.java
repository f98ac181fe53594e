package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;

/**
 * A decoder's passes over answers to prompts, with a weight for each token.
 *
 * <p>The texts are sorted, so a {@link Pack} holds them as a prefix tree: a prompt, and whatever
 * its answers begin with alike, takes its rows once, in the output layer too. Only answers that
 * exceed a pass together need their prompt again, in the next.
 *
 * <p>Reading a prompt only once would mean keeping its activations, and a gradient for its keys and
 * values in every layer, until its last pass.
 */
public final class AnswerPasses {
  /** A prompt and its continuation, with at least one token each. */
  public record Answer(int[] prompt, int[] tokens) {}

  /** Gives each token's cross-entropy its weight in the gradient. */
  @FunctionalInterface
  public interface TokenWeights {
    /** Called once for each token, in an order that depends only on the answers. */
    double of(int answer, int index, double logProbability);
  }

  /** A prompt and its answer in one array. */
  private record Text(int answer, int[] prompt, int[] tokens) {}

  /** A token of an answer. */
  private record Target(Text text, int position) {
    int token() {
      return text.tokens[position];
    }
  }

  private final Device device;
  private final Decoder model;
  private final double temperature;
  private final List<Answer> answers;
  private final List<Text> texts;

  /**
   * @param temperature divides the logits
   * @throws IllegalArgumentException if an answer reaches beyond the model's context
   */
  public AnswerPasses(Device device, Decoder model, List<Answer> answers, double temperature) {
    this.device = device;
    this.model = model;
    this.temperature = temperature;
    this.answers = answers;
    this.texts =
        IntStream.range(0, answers.size())
            .mapToObj(this::text)
            .sorted(
                Comparator.comparing(Text::prompt, Arrays::compare)
                    .thenComparing(Text::tokens, Arrays::compare))
            .toList();
  }

  private Text text(int answer) {
    int[] prompt = answers.get(answer).prompt;
    int[] tokens = answers.get(answer).tokens;
    // The last token is predicted, but not read.
    if (prompt.length + tokens.length - 1 > model.context()) {
      throw new IllegalArgumentException(
          Texts.format(
              "a prompt of %d tokens with an answer of %d (expected at most %d together)",
              prompt.length, tokens.length, model.context() + 1));
    }
    return new Text(
        answer, prompt, IntStream.concat(Arrays.stream(prompt), Arrays.stream(tokens)).toArray());
  }

  /** The log-probabilities, by answer and token. */
  public double[][] logProbabilities(DeviceVector parameters) {
    double[][] all =
        answers.stream().map(a -> new double[a.tokens.length]).toArray(double[][]::new);
    TokenWeights recorder =
        (answer, index, logProbability) -> {
          all[answer][index] = logProbability;
          return 0;
        };
    new Sweep(model.reading(parameters), recorder, false).run();
    return all;
  }

  /** Writes the gradient of the weighted sum of the cross-entropies; the weights are constants. */
  public void gradient(TokenWeights weights, DeviceVector parameters, DeviceVector gradient) {
    if (texts.isEmpty()) {
      device.fill(gradient, 0);
      return;
    }
    DecoderWeights layers = model.forGradients();
    layers.beginGradient(gradient);
    new Sweep(model.reading(parameters), weights, true).run();
    layers.endGradient();
  }

  private boolean beginsPrompt(int text) {
    return text == 0 || !Arrays.equals(texts.get(text).prompt, texts.get(text - 1).prompt);
  }

  /** The rows that this text and the further answers to its prompt add to the text before. */
  private int rowsOfPrompt(int first) {
    int rows = 0;
    for (int i = first; i == first || (i < texts.size() && !beginsPrompt(i)); i++) {
      int[] before = texts.get(i - 1).tokens;
      int[] own = texts.get(i).tokens;
      int same = Arrays.mismatch(before, 0, before.length - 1, own, 0, own.length - 1);
      rows += same < 0 ? 0 : own.length - 1 - same;
    }
    return rows;
  }

  /** Goes through all texts once. */
  private final class Sweep implements DecoderPasses.RowLoss {
    private final DecoderPasses passes;
    private final Pack pack;
    private final TokenWeights weights;
    private final boolean withGradient;

    /**
     * What each counted row of the pack predicts. Equal tokens of a prompt's answers are adjacent.
     */
    private final Map<Integer, List<Target>> targets = new HashMap<>();

    Sweep(DecoderPasses passes, TokenWeights weights, boolean withGradient) {
      this.passes = passes;
      this.pack = passes.pack;
      this.weights = weights;
      this.withGradient = withGradient;
    }

    void run() {
      pack.clear();
      for (int i = 0; i < texts.size(); i++) {
        Text text = texts.get(i);
        if (i > 0 && beginsPrompt(i) && rowsOfPrompt(i) > pack.room()) {
          flush(); // Otherwise both passes would need this prompt.
        }
        while (!pack.addText(text.tokens)) {
          flush();
        }
        for (int position = text.prompt.length; position < text.tokens.length; position++) {
          int row = pack.attention().lastRow(position - 1);
          if (!targets.containsKey(row)) {
            pack.count(row, text.tokens[position]);
          }
          targets.computeIfAbsent(row, _ -> new ArrayList<>()).add(new Target(text, position));
        }
      }
      flush();
    }

    private void flush() {
      if (pack.counted() > 0) {
        passes.passOverPack(this, withGradient);
      }
      pack.clear();
      targets.clear();
    }

    @Override
    public void apply(int index, DeviceVector logits, DeviceVector scratch) {
      if (temperature != 1) {
        device.scale(logits, (float) (1 / temperature));
      }
      List<Target> ofRow = Objects.requireNonNull(targets.get(pack.countedRows()[index]));
      int[] tokens = new int[ofRow.size()];
      double[] sums = new double[ofRow.size()];
      int last = -1;
      double logProbability = 0;
      for (Target target : ofRow) {
        if (last < 0 || tokens[last] != target.token()) {
          tokens[++last] = target.token();
          passes.upload(tokens, last, 1, scratch);
          logProbability = -device.crossEntropy(logits, scratch, 1, model.vocabulary());
        }
        Text text = target.text;
        sums[last] +=
            weights.of(text.answer, target.position - text.prompt.length, logProbability)
                / temperature;
      }
      if (withGradient) {
        // Σ weight·(softmax − one-hot): the last token takes all weights, and hands the others
        // back.
        device.crossEntropyBackward(
            logits, scratch, 1, model.vocabulary(), (float) Arrays.stream(sums).sum());
        for (int i = 0; i < last; i++) {
          device.fill(scratch, (float) sums[i]);
          device.axpy(1, scratch, logits.slice(tokens[last], 1));
          device.axpy(-1, scratch, logits.slice(tokens[i], 1));
        }
      }
    }
  }
}
