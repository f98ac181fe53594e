package org.estafette.format.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TracedData;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.Hub;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a corpus on a node. They come from the node's copy of the files, or from the Hub,
 * and otherwise as tokens from the coordinator. Thread-safe.
 */
final class JoinedCorpus implements BlockCache.Origin, TracedData {
  private static final int CHUNK = 1 << 16;

  /** A block that nobody waits for yet pauses so many times as long as it has used the line. */
  private static final int YIELD = 3;

  private static final Duration ASK_AGAIN = Duration.ofMillis(200);

  /** Attempts in a row that bring nothing, after which the user is told why. */
  private static final int ATTEMPTS = 10;

  /** A block may be so many times as large as the index says. */
  private static final int SLACK = 64;

  private final CorpusIndex index;
  private final StreamedCorpus.Coordinator coordinator;
  private final int width;
  private final Consumer<Notice> notices;

  /** By source; those that this machine cannot read itself are missing. */
  private final Map<Integer, SourceBlocks> own = new HashMap<>();

  private final AtomicBoolean fellBack = new AtomicBoolean();

  JoinedCorpus(
      CorpusIndex index,
      StreamedCorpus.Coordinator coordinator,
      DatasetRequest request,
      Tokenizer tokenizer) {
    this.index = index;
    this.coordinator = coordinator;
    this.width = TokenArray.width(tokenizer.vocabulary());
    this.notices = TextProvider.notices(request);
    List<String> paths = DataFiles.paths(request.text("path", ""));
    for (int i = 0; i < index.copies().size(); i++) {
      CorpusIndex.Copy copy = index.copies().get(i);
      String path = i < paths.size() ? paths.get(i) : "";
      CorpusListing found = find(request, tokenizer, path, copy, Hub.ofEnvironment());
      if (found == null && !copy.hub().equals(path) && DataSetName.of(copy.hub()) != null) {
        // A coordinator must not choose what is downloaded with the node's token.
        found = find(request, tokenizer, copy.hub(), copy, Hub.ofEnvironment().anonymous());
      }
      if (found != null) {
        own.put(i, OwnCorpus.blocks(request, tokenizer, found, found.validation()));
      }
      notices.accept(
          Notice.of(
              Label.FILES,
              VisibleText.of(
                  index.sources().get(i).name()
                      + " comes block by block from "
                      + (found == null ? "the coordinator" : found.location()))));
    }
  }

  /** Null unless these are the files of that source. */
  static @Nullable CorpusListing find(
      DatasetRequest request, Tokenizer tokenizer, String given, CorpusIndex.Copy copy, Hub hub) {
    try {
      CorpusListing listing =
          given.isEmpty()
              ? null
              : CorpusListing.of(request, tokenizer, given, OwnCorpus.use(request), hub);
      return listing != null && listing.digest().equals(copy.listing()) ? listing : null;
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  boolean readsAllItself() {
    return own.size() == index.copies().size();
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
    SourceBlocks source = own.get(id.source());
    // The first block has the validation text, whose files a node need not have.
    if (source == null || (id.block() == 0 && !index.digest().isEmpty())) {
      fetch(id, file, urgent);
      return;
    }
    try {
      OwnCorpus.write(source, id.block(), file);
    } catch (IOException e) {
      RangeFile.Outage outage = RangeFile.Outage.behind(e);
      if (outage == null || index.digest().isEmpty()) {
        throw e;
      }
      if (!fellBack.getAndSet(true)) {
        notices.accept(
            Notice.note(
                VisibleText.of(String.valueOf(outage.getMessage()))
                    + "; the coordinator is asked for such blocks"));
      }
      fetch(id, file, urgent);
    }
  }

  private void fetch(BlockCache.Id id, Path file, BooleanSupplier urgent) throws IOException {
    long most =
        Math.min(
            SLACK * Math.max(bytes(id), CHUNK), UserCache.get().bound().orElse(Long.MAX_VALUE));
    try (OutputStream out = Files.newOutputStream(file)) {
      long length = 0;
      for (int failures = 0; ; failures++) {
        try (InputStream in = ask(id, length)) {
          for (byte[] chunk = next(in, urgent); chunk.length > 0; chunk = next(in, urgent)) {
            length += chunk.length;
            if (length > most) {
              throw new IOException(
                  "a block of the corpus has more than "
                      + Sizes.bytes(most)
                      + " (expected no more than its index says, and than files.cache-size)");
            }
            out.write(chunk);
            failures = 0;
          }
          if (BlockFile.isComplete(file, width)) {
            return;
          }
          throw new RangeFile.Outage("the coordinator's answer has ended early", null);
        } catch (RangeFile.Outage e) {
          if (failures >= ATTEMPTS) {
            throw e;
          }
          Retries.sleep(ASK_AGAIN);
        }
      }
    }
  }

  private InputStream ask(BlockCache.Id id, long from) throws RangeFile.Outage {
    try {
      return coordinator.open(CorpusIndex.nameOf(id), from);
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Leaves most of the line to the pushes, for as long as no worker waits. */
  private static byte[] next(InputStream in, BooleanSupplier urgent) throws IOException {
    long began = System.nanoTime();
    byte[] chunk;
    try {
      chunk = in.readNBytes(CHUNK);
    } catch (IOException e) {
      throw unavailable(e);
    }
    long took = System.nanoTime() - began;
    for (int i = 0; i < YIELD && !urgent.getAsBoolean(); i++) {
      Retries.sleep(Duration.ofNanos(took));
    }
    return chunk;
  }

  private static RangeFile.Outage unavailable(IOException cause) {
    return new RangeFile.Outage("the coordinator does not send it: " + cause.getMessage(), cause);
  }

  @Override
  public List<CorpusPiece> pieces() {
    return List.of();
  }

  @Override
  public String contentDigest() {
    return index.digest();
  }
}
