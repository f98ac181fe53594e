package org.estafette.format.data.image;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.data.Augmentation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ImageDataset;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.algorithm.image.Cifar10;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.format.data.FileProvider;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Require;

/** {@code data.kind = "cifar10"}: CIFAR-10 in its binary version. */
@AutoService(DatasetProvider.class)
public final class CifarProvider implements RowProvider, FileProvider {
  private static final Option<Boolean> AUGMENT =
      Option.flag("images.augment", true, "Flip and shift the training images at random.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "cifar10",
        "CIFAR-10: data.path is the folder with data_batch_1.bin … and test_batch.bin.",
        AUGMENT);
  }

  @Override
  public List<String> files(DatasetRequest request, Path folder) throws IOException {
    return CifarReader.names(folder);
  }

  @Override
  public Dataset open(DatasetRequest request) {
    String path = request.text("path", "");
    Require.argument(
        !path.isEmpty(),
        "it needs data.path (or --data): the folder with data_batch_1.bin … and test_batch.bin of"
            + " CIFAR-10's binary version; data.kind = images needs no data");
    try {
      CifarReader.Tables tables = new CifarReader(request.progress()).read(Path.of(path));
      return ImageDataset.of(
          tables.training(),
          tables.test(),
          Cifar10.CLASSES,
          Cifar10.SCALE,
          request.get(AUGMENT) ? Augmentation.FLIP_AND_CROP : Augmentation.NONE,
          request.shards(),
          request.partition(),
          request.seed(),
          request.seed());
    } catch (UnreadableDataException e) {
      throw new UncheckedIOException(e);
    }
  }
}
