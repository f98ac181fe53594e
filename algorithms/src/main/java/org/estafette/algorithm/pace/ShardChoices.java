package org.estafette.algorithm.pace;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;

/** The built-in shard choices. */
public final class ShardChoices {
  private ShardChoices() {}

  @AutoService(ShardChoiceProvider.class)
  public static final class OwnProvider implements ShardChoiceProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("own", "Each worker stays on its own shard.");
    }

    @Override
    public ShardChoice create(OptionValues options) {
      return new ShardChoice.Own();
    }
  }

  @AutoService(ShardChoiceProvider.class)
  public static final class LeastVisitedProvider implements ShardChoiceProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("least-visited", "The shard with the fewest steps.");
    }

    @Override
    public ShardChoice create(OptionValues options) {
      return new ShardChoice.LeastVisited();
    }
  }

  @AutoService(ShardChoiceProvider.class)
  public static final class ProportionalProvider implements ShardChoiceProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "proportional", "Drawn in proportion to the steps that each shard lacks.");
    }

    @Override
    public ShardChoice create(OptionValues options) {
      return new ShardChoice.Proportional();
    }
  }
}
