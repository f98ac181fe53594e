package org.estafette.format.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.token.TokenSplits;
import org.jspecify.annotations.Nullable;

/**
 * Divides text and token files into training and validation data. The loader for {@link
 * Reading#WHOLE_DOCUMENTS} is found as a service.
 */
public interface CorpusLoader {
  static CorpusLoader of(DatasetRequest request) {
    return Reading.WHOLE_DOCUMENTS.isIn(request)
        ? ServiceLoader.load(CorpusLoader.class, CorpusLoader.class.getClassLoader())
            .findFirst()
            .orElseThrow()
        : new SamplingLoader();
  }

  /**
   * The token files that are the data at a path; none if it is read as text or chats.
   *
   * @param excluded the path of the validation data, which is not listed
   */
  TokenSplits tokens(DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use)
      throws IOException;

  /**
   * Reads the {@link #tokens} at a path.
   *
   * @param heldOut the path of the validation data; null if there is none
   */
  Dataset readTokens(DatasetRequest request, Path path, TokenSplits files, @Nullable Path heldOut)
      throws IOException;

  Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus);

  /** Reads paths that have neither token files nor chats. */
  Dataset readText(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
      throws IOException;
}
