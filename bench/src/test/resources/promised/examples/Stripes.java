package org.example;

import com.google.auto.service.AutoService;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.PartitionProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;

/** A partition that gives runs of consecutive items to the shards in turn. */
@AutoService(PartitionProvider.class)
public final class Stripes implements PartitionProvider {
  private static final Option<Integer> STRIPE =
      Option.integer("stripe", 10, Range.atLeast(1), "Consecutive items that stay together.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("stripes", "Consecutive items go to the shards in turn.", STRIPE);
  }

  @Override
  public Partition create(OptionValues options) {
    int stripe = options.get(STRIPE);
    return (items, shards, seed) ->
        IntStream.range(0, items.count()).map(item -> item / stripe % shards).toArray();
  }
}
