package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.pace.ShardChoiceProvider;

/** A shard choice that draws a shard for each round, all with the same probability. */
@AutoService(ShardChoiceProvider.class)
public final class AnyShard implements ShardChoiceProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("any", "Drawn at random for each round.");
  }

  @Override
  public ShardChoice create(OptionValues options) {
    return (slot, sizes, progress, uniform) -> (int) (uniform * sizes.length);
  }
}
