package org.estafette.algorithm.data;

import java.util.Arrays;
import org.apiguardian.api.API;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Labelled images, partitioned by class and iterated like a {@link RowDataset}. The {@link
 * Augmentation} of a training image depends on (seed, shard, position), so it differs in every
 * epoch. Validation images are not augmented.
 *
 * <p>Filling a batch allocates nothing.
 */
@API(status = API.Status.STABLE)
public final class ImageDataset implements Images, CountedValidation, IndexedDataset {
  private static final long AUGMENTATION_KEY = CounterRandom.key("augmentation");

  private final ImageTable training;
  private final ImageTable validation;
  private final int classes;
  private final RowShards shards;
  private final Augmentation augmentation;
  private final float[] normalized;
  private final long key;

  private ImageDataset(
      ImageTable training,
      ImageTable validation,
      int classes,
      RowShards shards,
      ChannelScale scale,
      Augmentation augmentation,
      long seed) {
    this.training = training;
    this.validation = validation;
    this.classes = classes;
    this.shards = shards;
    this.augmentation = augmentation;
    this.normalized = scale.normalized();
    this.key = CounterRandom.key(AUGMENTATION_KEY, seed);
  }

  /**
   * Assigns images to shards by their classes.
   *
   * @param partitionSeed decides which shard gets which image
   * @param seed decides the order of the batches and the augmentation
   * @throws IllegalArgumentException if a shard would be empty, the tables differ in image size or
   *     a label is out of range
   */
  public static ImageDataset of(
      ImageTable training,
      ImageTable validation,
      int classes,
      ChannelScale scale,
      Augmentation augmentation,
      int shards,
      Partition partition,
      long partitionSeed,
      long seed) {
    ImageForm form = training.form();
    Require.argument(
        validation.form().equals(form) && scale.means().size() == form.channels(),
        "validation images of %s, scale of %d channels (expected %s as for training)",
        validation.form(),
        scale.means().size(),
        form);
    for (int[] labels : new int[][] {training.labels(), validation.labels()}) {
      if (Arrays.stream(labels).anyMatch(l -> l < 0 || l >= classes)) {
        throw new IllegalArgumentException(
            "a label is out of range (expected 0 … " + (classes - 1) + ")");
      }
    }
    return new ImageDataset(
        training,
        validation,
        classes,
        RowShards.assign(training.labels(), shards, partition, partitionSeed, seed),
        scale,
        augmentation,
        seed);
  }

  @Override
  public ImageForm form() {
    return training.form();
  }

  @Override
  public int classes() {
    return classes;
  }

  @Override
  public void clamp(Batch.Rows batch) {
    int channels = form().channels();
    float[] features = batch.features();
    for (int i = 0; i < batch.size() * batch.width(); i++) {
      int black = (i % channels) << 8;
      features[i] = Math.clamp(features[i], normalized[black], normalized[black + 0xFF]);
    }
  }

  /** The number of images of each class in a shard. */
  public int[] classes(int shard) {
    return shards.classes(shard, training.labels());
  }

  @Override
  public int shards() {
    return shards.count();
  }

  @Override
  public long shardTokens(int shard) {
    return shards.size(shard);
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Rows.of(size, form().size());
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    Batch.Rows rows = RowDataset.checkWidth(batch, form().size());
    for (int i = 0; i < rows.size(); i++) {
      long position = step * rows.size() + i;
      copyTraining(shards.row(shard, position), CounterRandom.key(key, shard, position), rows, i);
    }
  }

  @Override
  public long samples(int shard) {
    return shards.size(shard);
  }

  @Override
  public void copySample(int shard, long sample, long position, Batch into, int row) {
    Batch.Rows rows = RowDataset.checkWidth(into, form().size());
    copyTraining(shards.own(shard, sample), CounterRandom.key(key, shard, position), rows, row);
  }

  private void copyTraining(int image, long augmentationKey, Batch.Rows into, int row) {
    into.labels()[row] = training.labels()[image];
    if (augmentation.equals(Augmentation.NONE)) {
      copy(training, image, into.features(), row);
    } else {
      copyAugmented(image, into.features(), row, augmentationKey);
    }
  }

  private void copy(ImageTable table, int row, float[] into, int position) {
    int size = form().size();
    int channels = form().channels();
    int from = row * size;
    int to = position * size;
    for (int i = 0; i < size; i += channels) {
      for (int c = 0; c < channels; c++) {
        into[to + i + c] = normalized[(c << 8) + (table.pixels()[from + i + c] & 0xFF)];
      }
    }
  }

  /** Pixel (y, x) is the image's (y + down, x + right), mirrored if flipped. */
  private void copyAugmented(int row, float[] into, int position, long augmentationKey) {
    int height = form().height();
    int width = form().width();
    int channels = form().channels();
    boolean flips = augmentation.flips(augmentationKey);
    int down = augmentation.down(augmentationKey);
    int right = augmentation.right(augmentationKey);
    int from = row * form().size();
    int to = position * form().size();
    for (int y = 0; y < height; y++) {
      int sourceRow = y + down;
      for (int x = 0; x < width; x++, to += channels) {
        int column = (flips ? width - 1 - x : x) + right;
        boolean inside = sourceRow >= 0 && sourceRow < height && column >= 0 && column < width;
        int at = from + (sourceRow * width + column) * channels;
        for (int c = 0; c < channels; c++) {
          int value = inside ? training.pixels()[at + c] & 0xFF : 0;
          into[to + c] = normalized[(c << 8) + value];
        }
      }
    }
  }

  @Override
  public void fillValidation(Batch batch, long step) {
    Batch.Rows rows = RowDataset.checkWidth(batch, form().size());
    int count = validation.rows();
    for (int i = 0; i < rows.size(); i++) {
      int row = RowShards.validationRow(count, (step * rows.size() + i) % count);
      rows.labels()[i] = validation.labels()[row];
      copy(validation, row, rows.features(), i);
    }
  }

  @Override
  public long validationSamples() {
    return validation.rows();
  }

  @Override
  public long validationBatches(int batchSize) {
    return Math.max(1, validation.rows() / batchSize);
  }

  @Override
  public String toString() {
    return Texts.format(
        "%,d images of %s in %d classes and %d shards, %,d for validation",
        training.rows(), form(), classes, shards.count(), validation.rows());
  }
}
