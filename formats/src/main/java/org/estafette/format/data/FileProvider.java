package org.estafette.format.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;

/** A provider that says how it uses the files of {@code data.path}; see {@link DataFiles}. */
public interface FileProvider extends DatasetProvider {
  /** The files in a folder that it reads; by default all that no run has written. */
  default List<String> files(DatasetRequest request, Path folder) throws IOException {
    return DataFiles.all(request, folder);
  }

  /** Whether it uses all that is in them, and not only what a {@link SampleFile} holds. */
  default boolean usesWholeFiles(DatasetRequest request, Path path) throws IOException {
    return true;
  }
}
