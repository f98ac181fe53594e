package org.estafette.methods.model.modular;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.table.TableSchema.Modality;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * The shape and the loss of a {@link ModularNetwork}.
 *
 * @param encoders the columns that each encoder reads
 * @param state numbers in the state, S
 * @param hidden width of an encoder's hidden layer
 * @param shuffles whether each training row meets the encoders in a random order
 * @param errorWeight factor on the cross-entropy
 * @param changeWeight a hundredth of it is the factor on the squared change of the state
 */
public record ModularConfig(
    TableSchema schema,
    List<Modality> encoders,
    int state,
    int hidden,
    boolean shuffles,
    double errorWeight,
    double changeWeight) {
  static final String STATE = "state";
  static final String DECODER = "decoder";

  /** The network computes in two arrays of all parameters on the heap. */
  private static final long MAX_PARAMETERS = 20_000_000;

  /**
   * @throws IllegalArgumentException if a width is below 1, or the network would be too large
   */
  public ModularConfig {
    encoders = List.copyOf(encoders);
    Require.argument(
        state >= 1 && hidden >= 1, "state=%s, hidden=%s (expected at least 1)", state, hidden);
    double parameters =
        (schema.width() + (2.0 * state + 1) * encoders.size()) * hidden
            + (double) state * (encoders.size() + schema.classes().size());
    if (parameters > MAX_PARAMETERS) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s encoders for %s features need %s parameters (expected at most %s): use fewer"
                  + " columns, or a smaller state or hidden layer",
              encoders.size(), schema.width(), (long) parameters, MAX_PARAMETERS));
    }
  }

  /** MoDN (Trottet et al., 2023): an encoder for each column, in random order. */
  public static ModularConfig modn(TableSchema schema, int state, int hidden) {
    List<Modality> columns =
        IntStream.range(0, schema.columns().size())
            .mapToObj(c -> new Modality(schema.columns().get(c).name(), List.of(c)))
            .toList();
    return new ModularConfig(schema, columns, state, hidden, true, 1, 0);
  }

  /** The initial state, the decoder, and then the encoders, whose tensors lie together. */
  Layout layout() {
    Layout.Builder layout = Layout.builder().add(STATE, state);
    RowLayer.declare(layout, DECODER, state, schema.classes().size());
    for (int e = 0; e < encoders.size(); e++) {
      RowLayer.declare(layout, first(e), state + features(e).length, hidden);
      RowLayer.declare(layout, second(e), hidden, state);
    }
    return layout.build();
  }

  static String first(int encoder) {
    return "encoders." + encoder + ".hidden";
  }

  static String second(int encoder) {
    return "encoders." + encoder + ".output";
  }

  /** The places in a row that an encoder reads. */
  int[] features(int encoder) {
    return encoders.get(encoder).columns().stream()
        .flatMapToInt(c -> IntStream.range(schema.offset(c), schema.offset(c + 1)))
        .toArray();
  }
}
