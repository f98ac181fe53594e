package org.estafette.methods.model.modular;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.table.TableDataset;

/** {@code model.kind = "multimodn"}: MultiModN (Swamy et al., arXiv 2309.14118). */
@AutoService(ModelProvider.class)
public final class MultiModn implements ModelProvider {
  private static final Option<Integer> STATE =
      Option.integer("multimodn.state", 16, Range.within(1, 4096), "Numbers in the state.");
  private static final Option<Integer> HIDDEN =
      Option.integer("multimodn.hidden", 32, Range.within(1, 4096), "Hidden width of an encoder.");
  private static final Option<Boolean> SHUFFLE =
      Option.flag("multimodn.shuffle", false, "Train with the modalities in random order.");
  private static final Option<Double> ERROR_WEIGHT =
      Option.number("multimodn.error-weight", 1, Range.above(0), "Factor on the cross-entropy.");
  private static final Option<Double> CHANGE_WEIGHT =
      Option.number(
          "multimodn.change-weight",
          0,
          Range.atLeast(0),
          "A hundredth of it is the factor on the squared change of the state.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "multimodn",
        "MultiModN, for tables: an encoder for each modality; missing ones are skipped.",
        STATE,
        HIDDEN,
        SHUFFLE,
        ERROR_WEIGHT,
        CHANGE_WEIGHT);
  }

  @Override
  public Model create(Request request) {
    TableDataset table = ModularNetwork.table(request);
    ModularConfig config =
        new ModularConfig(
            table.schema(),
            table.schema().modalities(),
            request.get(STATE),
            request.get(HIDDEN),
            request.get(SHUFFLE),
            request.get(ERROR_WEIGHT),
            request.get(CHANGE_WEIGHT));
    return new ModularNetwork(request.device(), config, table);
  }
}
