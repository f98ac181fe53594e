package org.estafette.format.data;

import static org.estafette.format.data.corpus.TextRequest.dataset;
import static org.estafette.format.data.corpus.TextRequest.notices;
import static org.estafette.format.data.corpus.TextRequest.texts;
import static org.estafette.format.data.corpus.TextRequest.tokenizer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.text.PlainText;
import org.estafette.format.data.token.StoredTokens;
import org.estafette.format.data.token.TokenSplits;
import org.jspecify.annotations.Nullable;

/** The usual loader, which takes the held-out share and the limit from all parts of the data. */
final class SamplingLoader implements CorpusLoader {
  @Override
  public TokenSplits tokens(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    return StoredTokens.find(request, path, excluded, use);
  }

  @Override
  public Dataset readTokens(
      DatasetRequest request, Path path, TokenSplits files, @Nullable Path heldOut)
      throws IOException {
    Tokenizer tokenizer = tokenizer(request);
    return dataset(request, tokenizer, StoredTokens.map(request, path, files, heldOut, tokenizer));
  }

  @Override
  public Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return TextRequest.dataset(request, tokenizer, corpus);
  }

  @Override
  public Dataset readText(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
      throws IOException {
    Tokenizer tokenizer = tokenizer(request);
    TextProvider.checkSkipped(request, paths, heldOut, notices(request));
    Optional<TokenCorpus> column = StoredTokens.readColumn(request, paths, heldOut, tokenizer);
    if (column.isPresent()) {
      return dataset(request, tokenizer, column.get());
    }
    try (TextSources texts = texts(request, paths, heldOut)) {
      return PlainText.read(request, texts, heldOut, tokenizer);
    }
  }
}
