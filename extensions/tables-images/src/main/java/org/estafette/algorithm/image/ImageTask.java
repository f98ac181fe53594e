package org.estafette.algorithm.image;

import com.google.auto.service.AutoService;
import java.util.Collections;
import org.estafette.algorithm.data.Augmentation;
import org.estafette.algorithm.data.ChannelScale;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ImageDataset;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.data.ImageTable;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;

/**
 * Synthetic images, which need no download: each class is a texture. Each class has a tile of
 * {@link #TILE}² random pixels whose mean is zero in every channel; an image repeats its class's
 * tile, at a random offset, with random contrast and added noise.
 *
 * <p>Because the offset is random, the mean image of every class is the same grey: a linear model
 * cannot separate the classes, while a convolution finds the texture wherever it is.
 *
 * @param side rows and columns of an image
 * @param channels values per pixel
 * @param noise standard deviation of the noise, where the texture's is 1
 * @param rows training images, equally many of each class
 * @param validationRows validation images, drawn independently
 * @param dataSeed decides textures, images and partitioning, independently of the run's seed
 */
public record ImageTask(
    int side,
    int channels,
    int classes,
    double noise,
    int rows,
    int validationRows,
    long dataSeed) {
  /** Rows and columns of a tile. */
  public static final int TILE = 6;

  private static final double GREY = 127.5;
  private static final double STEP = 32;

  /**
   * @throws IllegalArgumentException if a number is out of its range
   */
  public ImageTask {
    Require.argument(
        side >= TILE && channels >= 1 && classes >= 2,
        "side=%d, channels=%d, classes=%d (expected >= %d, >= 1, >= 2)",
        side,
        channels,
        classes,
        TILE);
    Require.argument(
        rows >= classes && validationRows >= classes && noise >= 0,
        "rows=%d, validationRows=%d, noise=%s (expected at least %d rows, one per class, and"
            + " noise >= 0)",
        rows,
        validationRows,
        noise,
        classes);
  }

  /**
   * Generates the images and partitions them.
   *
   * @param seed decides the order of the batches
   */
  public ImageDataset dataset(int shards, Partition partition, long seed) {
    float[] tiles = tiles();
    ChannelScale scale =
        new ChannelScale(Collections.nCopies(channels, 0.5), Collections.nCopies(channels, 0.25));
    return ImageDataset.of(
        table(tiles, rows, 1),
        table(tiles, validationRows, 2),
        classes,
        scale,
        Augmentation.NONE,
        shards,
        partition,
        dataSeed,
        seed);
  }

  /** The tiles in (class, row, column, channel) order. */
  private float[] tiles() {
    int area = TILE * TILE;
    float[] tiles = new float[classes * area * channels];
    for (int t = 0; t < classes; t++) {
      long key = CounterRandom.key(dataSeed, 0, t);
      for (int c = 0; c < channels; c++) {
        double mean = 0;
        for (int p = 0; p < area; p++) {
          mean += CounterRandom.gaussian(key, (long) p * channels + c) / area;
        }
        for (int p = 0; p < area; p++) {
          int at = p * channels + c;
          tiles[t * area * channels + at] = (float) (CounterRandom.gaussian(key, at) - mean);
        }
      }
    }
    return tiles;
  }

  private ImageTable table(float[] tiles, int count, int part) {
    ImageForm form = new ImageForm(side, side, channels);
    ImageTable table = ImageTable.empty(form, count);
    for (int row = 0; row < count; row++) {
      int label = (int) ((long) row * classes / count);
      table.labels()[row] = label;
      draw(tiles, label, CounterRandom.key(dataSeed, part, row), table.pixels(), row * form.size());
    }
    return table;
  }

  private void draw(float[] tiles, int label, long key, byte[] pixels, int to) {
    int size = side * side * channels;
    int down = (int) CounterRandom.below(key, size, TILE);
    int right = (int) CounterRandom.below(key, size + 1L, TILE);
    double contrast = 0.5 + CounterRandom.uniform(key, size + 2L);
    int tile = label * TILE * TILE;
    for (int i = 0; i < size; i++) {
      int y = (i / channels / side + down) % TILE;
      int x = (i / channels % side + right) % TILE;
      double texture = tiles[(tile + y * TILE + x) * channels + i % channels];
      double value = GREY + STEP * (contrast * texture + noise * CounterRandom.gaussian(key, i));
      pixels[to + i] = (byte) Math.clamp(Math.round(value), 0, 255);
    }
  }

  @AutoService(DatasetProvider.class)
  public static final class Provider implements RowProvider {
    private static final Option<Integer> SIDE =
        Option.integer("images.side", 16, Range.within(1, 4096), "Height and width, at least 6.");
    private static final Option<Integer> CLASSES =
        Option.integer("images.classes", 10, Range.within(2, 1 << 16), "Textures.");
    private static final Option<Double> NOISE =
        Option.number(
            "images.noise",
            1.0,
            Range.within(0, 100),
            "Standard deviation of the noise; the texture's is 1.");
    private static final Option<Integer> ROWS =
        Option.integer(
            "images.rows", 20_000, Range.atLeast(1), "Training images, at least one per class.");
    private static final Option<Integer> VALIDATION_ROWS =
        Option.integer(
            "images.validation-rows",
            2_000,
            Range.atLeast(1),
            "Validation images, at least one per class.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "images",
          "Generated images, one texture per class.",
          SIDE,
          CLASSES,
          NOISE,
          ROWS,
          VALIDATION_ROWS);
    }

    @Override
    public Dataset open(DatasetRequest r) {
      return new ImageTask(
              r.get(SIDE),
              3,
              r.get(CLASSES),
              r.get(NOISE),
              r.get(ROWS),
              r.get(VALIDATION_ROWS),
              r.seed())
          .dataset(r.shards(), r.partition(), r.seed());
    }
  }
}
