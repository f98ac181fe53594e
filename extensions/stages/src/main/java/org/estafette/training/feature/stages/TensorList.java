package org.estafette.training.feature.stages;

import java.util.List;
import org.estafette.kernel.WeightFormat;
import org.estafette.notice.Require;
import org.estafette.training.files.FileManifest;
import org.estafette.training.files.ListedFile;

/**
 * The tensors of a run's frozen model, each of which is served as a file of its own.
 *
 * @param unread bytes that the coordinator has yet to read; until that is 0 there are no tensors
 */
record TensorList(long unread, List<Tensor> tensors) {
  /** A tensor's bytes in that format, without a header. */
  record Tensor(String name, WeightFormat format, long size, String sha256) {
    Tensor {
      Require.argument(ListedFile.isName(name), "the name %s (expected that of a tensor)", name);
      var _ = new ListedFile(name, size, sha256);
    }

    ListedFile file() {
      return new ListedFile(name, size, sha256);
    }
  }

  TensorList {
    tensors = List.copyOf(tensors);
    Require.argument(
        unread >= 0 && tensors.size() <= FileManifest.MAX_FILES,
        "a negative size, or too many tensors");
  }
}
