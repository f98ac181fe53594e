package org.estafette.methods.model.modular;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.table.TableDataset;

/** {@code model.kind = "modn"}: Modular Clinical Decision Support Networks (arXiv 2211.06637). */
@AutoService(ModelProvider.class)
public final class Modn implements ModelProvider {
  private static final Option<Integer> STATE =
      Option.integer("modn.state", 16, Range.within(1, 4096), "Numbers in the state.");
  private static final Option<Integer> HIDDEN =
      Option.integer("modn.hidden", 32, Range.within(1, 4096), "Hidden width of an encoder.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "modn",
        "MoDN, for tables: an encoder for each column; empty cells are skipped.",
        STATE,
        HIDDEN);
  }

  @Override
  public Model create(Request request) {
    TableDataset table = ModularNetwork.table(request);
    ModularConfig config =
        ModularConfig.modn(table.schema(), request.get(STATE), request.get(HIDDEN));
    return new ModularNetwork(request.device(), config, table);
  }
}
