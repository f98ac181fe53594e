package org.estafette.format.data.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.UserCache;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.RangeFile;

/**
 * The blocks of a corpus on a node. They come from the node's copy of the files, or from the Hub,
 * and otherwise as tokens from the coordinator. Thread-safe.
 */
final class JoinedCorpus implements BlockCache.Origin {
  /** A block may be so many times as large as the index says. */
  private static final int SLACK = 64;

  private final CorpusIndex index;
  private final int width;
  private final FetchedBlocks fetched;

  /** The copies, indexed by source. */
  private final List<CorpusCopy> copies = new ArrayList<>();

  /**
   * @throws RangeFile.Outage if the node needs files of its own, and cannot get at them now
   */
  JoinedCorpus(
      CorpusIndex index,
      StreamedCorpus.Coordinator coordinator,
      DatasetRequest request,
      Tokenizer tokenizer)
      throws RangeFile.Outage {
    this.index = index;
    this.width = TokenArray.width(tokenizer.vocabulary());
    this.fetched = new FetchedBlocks(coordinator, width);
    List<String> paths = TextRequest.paths(request.text("path", ""));
    for (int i = 0; i < index.copies().size(); i++) {
      String name = index.sources().get(i).name();
      String path = i < paths.size() ? paths.get(i) : "";
      copies.add(new CorpusCopy(request, tokenizer, name, path, index.copies().get(i), isServed()));
    }
  }

  private boolean isServed() {
    return !index.digest().isEmpty();
  }

  boolean readsAllItself() {
    return copies.stream().allMatch(CorpusCopy::isThere);
  }

  @Override
  public String key(BlockCache.Id id) {
    // What another machine has chosen must not pass for this one's own blocks.
    return "of a coordinator " + index.version() + " " + CorpusIndex.nameOf(id);
  }

  @Override
  public long bytes(BlockCache.Id id) {
    CorpusBlocks.Source source = index.sources().get(id.source());
    return width * (source.tokens()[id.block()] + (id.block() == 0 ? source.heldOut() : 0))
        + BlockFile.TRAILER;
  }

  @Override
  public void write(BlockCache.Id id, Path file, BooleanSupplier urgent) throws IOException {
    // The first block has the validation text, whose files a node need not have.
    if ((id.block() == 0 && isServed()) || !copies.get(id.source()).write(id.block(), file)) {
      long most =
          Math.min(
              SLACK * Math.max(bytes(id), FetchedBlocks.CHUNK),
              UserCache.get().bound().orElse(Long.MAX_VALUE));
      fetched.fetch(id, file, most, urgent);
    }
  }
}
