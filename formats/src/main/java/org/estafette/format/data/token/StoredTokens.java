package org.estafette.format.data.token;

import static org.estafette.format.data.corpus.TextRequest.FIELD;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.folderOptions;
import static org.estafette.format.data.corpus.TextRequest.notices;
import static org.estafette.format.data.corpus.TextRequest.texts;
import static org.estafette.format.data.corpus.TextRequest.validation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.SplitUse;
import org.jspecify.annotations.Nullable;

/** Finds and reads the data of a request that is already tokens, in files or in a column. */
public final class StoredTokens {
  private StoredTokens() {}

  public static TokenSplits find(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    boolean validation = excluded == null && use == SplitUse.MEASURING;
    Set<Path> others = folderOptions(request, validation).excluded();
    return TokenLayout.at(path, others, use, !request.get(TOKENIZER).isEmpty());
  }

  public static TokenCorpus map(
      DatasetRequest request,
      Path path,
      TokenSplits files,
      @Nullable Path heldOut,
      Tokenizer tokenizer)
      throws IOException {
    TokenSplits all =
        heldOut == null
            ? files
            : files.validatedOn(heldOut, find(request, heldOut, null, SplitUse.MEASURING));
    all.notices().forEach(notices(request));
    List<Path> given = heldOut == null ? List.of(path) : List.of(path, heldOut);
    return TokenShards.read(all, given, selection(request, tokenizer));
  }

  /** Whether data.field names a column of tokens, which is then read even beside chats. */
  public static boolean isNamedColumn(DatasetRequest request, TextSources texts)
      throws UnreadableDataException {
    return !request.get(FIELD).equals(FIELD.defaultValue())
        && TokenColumn.field(texts, request.get(FIELD), false).isPresent();
  }

  /** The tokens of records that hold tokens in place of text. */
  public static Optional<TokenCorpus> readColumn(
      DatasetRequest request, List<Path> paths, @Nullable Path heldOut, Tokenizer tokenizer)
      throws IOException {
    try (TextSources texts = texts(request, paths, heldOut)) {
      String given = request.get(FIELD);
      Optional<String> field = TokenColumn.field(texts, given, given.equals(FIELD.defaultValue()));
      if (field.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          new TokenColumn(texts, field.get(), selection(request, tokenizer))
              .read(TokenCache.of(request), request.progress()));
    }
  }

  private static TokenSelection.Options selection(DatasetRequest request, Tokenizer tokenizer) {
    return new TokenSelection.Options(
        tokenizer,
        validation(request),
        byteLimit(request),
        Reading.checksData(request),
        notices(request));
  }
}
