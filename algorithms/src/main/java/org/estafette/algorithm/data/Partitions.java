package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;

/** The built-in partitions. */
public final class Partitions {
  /** The concentration of both Dirichlet partitions. */
  public static final Option<Double> ALPHA =
      Option.number(
          "alpha", 0.3, Range.above(0), "Dirichlet concentration; smaller is more uneven.");

  private Partitions() {}

  @AutoService(PartitionProvider.class)
  public static final class IidProvider implements PartitionProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("iid", "All shards have the same distribution.");
    }

    @Override
    public Partition create(OptionValues options) {
      return new Partition.Iid();
    }
  }

  @AutoService(PartitionProvider.class)
  public static final class BySourceProvider implements PartitionProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("by-source", "Each shard gets a module, folder or class.");
    }

    @Override
    public Partition create(OptionValues options) {
      return new Partition.BySource();
    }
  }

  @AutoService(PartitionProvider.class)
  public static final class DirichletProvider implements PartitionProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("dirichlet", "Parts of each source in different sizes.", ALPHA);
    }

    @Override
    public Partition create(OptionValues options) {
      return new Partition.Dirichlet(options.get(ALPHA));
    }
  }

  @AutoService(PartitionProvider.class)
  public static final class BalancedDirichletProvider implements PartitionProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "balanced-dirichlet", "Equal shares, with different mixtures of sources.", ALPHA);
    }

    @Override
    public Partition create(OptionValues options) {
      return new Partition.BalancedDirichlet(options.get(ALPHA));
    }
  }
}
