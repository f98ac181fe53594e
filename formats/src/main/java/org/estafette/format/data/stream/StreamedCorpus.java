package org.estafette.format.data.stream;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.data.TracedData;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.UserCache;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.hub.Hub;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A corpus that is read block by block while it is trained on, so that no machine needs room for
 * all of it; see docs/pretraining.md.
 */
public final class StreamedCorpus implements CorpusBlocks {
  /** How long a node's request waits for a block before it is told to come again. */
  private static final Duration SERVING_WAIT = Duration.ofMillis(300);

  /** The files that a run's coordinator serves. */
  @FunctionalInterface
  public interface Coordinator {
    /** Reads one from an offset on. The stream may fail or end early. */
    InputStream open(String name, long from) throws IOException;
  }

  /** The trace lists no pieces, since hashing them would take a pass over the corpus. */
  private record Trace(List<CorpusPiece> pieces, String contentDigest) implements TracedData {}

  private final CorpusIndex index;
  private final BlockCache cache;
  private final CorpusFaults faults;

  /** Null on a node. */
  private final @Nullable OwnCorpus own;

  /** Null on a coordinator. */
  private final @Nullable FaultReports reports;

  /** The damaged blocks that have been counted. */
  private final Set<BlockCache.Id> damaged = ConcurrentHashMap.newKeySet();

  private StreamedCorpus(
      CorpusIndex index,
      BlockCache cache,
      DatasetRequest request,
      @Nullable OwnCorpus own,
      @Nullable FaultReports reports) {
    this.index = index;
    this.cache = cache;
    this.own = own;
    this.reports = reports;
    this.faults =
        new CorpusFaults(
            index, own == null ? List.of() : own.damage(), TextRequest.notices(request));
  }

  public static StreamedText open(DatasetRequest request) throws IOException {
    try {
      return openOwn(request);
    } catch (RangeFile.Outage e) {
      throw e.unreadable();
    }
  }

  private static StreamedText openOwn(DatasetRequest request) throws IOException {
    Require.argument(
        !request.text("path", "").isEmpty(),
        "a streamed text without --data (expected the files or the name of a corpus)");
    Tokenizer tokenizer = TextRequest.tokenizer(request);
    OwnCorpus own = new OwnCorpus(request, tokenizer);
    for (CorpusListing listing : own.listings()) {
      if (listing.training().holdChats()) {
        throw new UnreadableDataException(
            listing.location(),
            "it holds chats, which can be neither streamed nor weighted (expected text or token"
                + " files with data.stream or data.weights)");
      }
      listing.notices().forEach(TextRequest.notices(request));
    }
    BlockCache cache = cache(own, request, tokenizer);
    boolean all = request.get(TextRequest.STREAM).equals("counted");
    StreamPosition position = StreamPosition.parse(request.get(TextRequest.POSITION));
    CorpusIndex index = own.index(cache, source -> all || position.needsCount(source));
    return text(new StreamedCorpus(index, cache, request, own, null), request, tokenizer);
  }

  /**
   * Opens the corpus of a run on a node that joins it.
   *
   * @throws IllegalArgumentException if the node can get its tokens from nowhere
   */
  public static StreamedText join(DatasetRequest request, Coordinator coordinator)
      throws IOException {
    Tokenizer tokenizer = TextRequest.tokenizer(request);
    CorpusIndex index = index(coordinator);
    JoinedCorpus joined = new JoinedCorpus(index, coordinator, request, tokenizer);
    Require.argument(
        !index.digest().isEmpty() || joined.readsAllItself(),
        "this node lacks the run's data, and the coordinator keeps it to itself"
            + " (files.serve-data); bring a copy, or data of this node's own, with --data PATH");
    BlockCache cache = cache(joined, request, tokenizer);
    FaultReports reports = new FaultReports(coordinator);
    return text(new StreamedCorpus(index, cache, request, null, reports), request, tokenizer);
  }

  private static CorpusIndex index(Coordinator coordinator) throws IOException {
    try (InputStream in = coordinator.open(CorpusIndex.NAME, 0)) {
      return CorpusIndex.read(in);
    }
  }

  /**
   * Whether the paths of a node's request have the files of the run's corpus, by names and sizes.
   *
   * @throws UnreadableDataException if they cannot be had, which says nothing about that
   */
  public static boolean isCopy(DatasetRequest request, Coordinator coordinator) throws IOException {
    List<CorpusIndex.Copy> copies = index(coordinator).copies();
    List<String> paths = TextRequest.paths(request.text("path", ""));
    Tokenizer tokenizer = TextRequest.tokenizer(request);
    boolean same = paths.size() == copies.size();
    for (int i = 0; same && i < paths.size(); i++) {
      same = CorpusCopy.isNamedBy(request, tokenizer, paths.get(i), copies.get(i));
    }
    return same;
  }

  /**
   * Whether the data of a request is text or tokens of more than so many bytes, in many pieces.
   *
   * @throws UnreadableDataException if its files cannot be had, which says nothing about that
   */
  public static boolean suits(DatasetRequest request, long bytes) throws UnreadableDataException {
    try {
      // Only sizes matter here, and a real tokenizer takes a second to load.
      OwnCorpus own = new OwnCorpus(request, new ByteTokenizer());
      if (own.listings().stream().mapToLong(CorpusListing::bytes).sum() <= bytes
          || !own.hasManyBlocks()) {
        return false;
      }
      for (CorpusListing listing : own.listings()) {
        Pieces pieces = listing.training();
        // Records may have tokens in place of text.
        if (pieces.holdChats() || (pieces.count(0) > 1 && !pieces.areReadable())) {
          return false;
        }
      }
      return true;
    } catch (IOException | IllegalArgumentException e) {
      RangeFile.Outage outage = RangeFile.Outage.behind(e);
      if (outage != null) {
        throw outage.unreadable();
      }
      return false; // Reading it whole either works, or says what is wrong.
    }
  }

  /** A path as it is, or a name with its commit. No data is fetched. */
  public static String pinned(String given, SplitUse use) throws IOException {
    DataSetName name = DataSetName.of(given);
    return name == null || name.hub().isPinned()
        ? given
        : HubData.list(Hub.ofEnvironment(), name, use).pinned().toString();
  }

  private static BlockCache cache(
      BlockCache.Origin origin, DatasetRequest request, Tokenizer tokenizer) {
    String named = request.get(TextRequest.CACHE);
    Path folder = named.isEmpty() ? UserCache.folder().resolve("blocks") : Path.of(named);
    return new BlockCache(origin, folder, tokenizer.vocabulary(), TextRequest.notices(request));
  }

  private static StreamedText text(
      StreamedCorpus corpus, DatasetRequest request, Tokenizer tokenizer) {
    CorpusIndex index = corpus.index;
    List<Double> weights = request.get(TextRequest.WEIGHTS);
    Require.argument(
        weights.isEmpty() || weights.size() == index.sources().size(),
        "data.weights has %s numbers (expected %s, one for each --data)",
        weights.size(),
        index.sources().size());
    return new StreamedText(
        corpus,
        tokenizer,
        new Trace(List.of(), index.digest()),
        weights,
        request.sequenceLength(),
        request.seed(),
        StreamPosition.parse(request.get(TextRequest.POSITION)));
  }

  /**
   * Answers a node's request for the index, a block or a part of one, from an offset on; null if it
   * asks for something else.
   *
   * @param withData whether nodes may have the tokens
   * @throws IOException if the block is not there yet, so that the node should ask again
   */
  public @Nullable InputStream serve(String name, long from, boolean withData) throws IOException {
    if (name.equals(CorpusIndex.NAME)) {
      byte[] json = (withData ? index : index.withoutNames()).json();
      return new ByteArrayInputStream(json, Math.clamp(from, 0, json.length), json.length);
    }
    BlockPart part = BlockPart.named(name);
    BlockCache.Id id =
        withData && from >= 0 ? index.block(part == null ? name : part.block()) : null;
    InputStream block;
    try {
      block = id == null ? null : cache.stream(id, from, SERVING_WAIT);
    } catch (RangeFile.Outage e) {
      throw e.isLasting() ? new FileNotFoundException(e.getMessage()) : e;
    }
    if (id != null && block == null) {
      throw new IOException("it is still reading that block");
    }
    return part == null || block == null ? block : part.cut(block, from);
  }

  @Override
  public List<Source> sources() {
    return index.sources();
  }

  /** What the run has left out and repeated, on this machine and on its nodes. */
  public CorpusFaults faults() {
    return faults;
  }

  /** Counts what a node reports by asking for this name; false if it is no such report. */
  public boolean receive(String name) {
    return own != null && FaultReports.receive(name, own, faults);
  }

  @Override
  public boolean continues(int source, int block) {
    return index.continues(source, block);
  }

  @Override
  public long[] estimates(int source) {
    return index.estimates().get(source);
  }

  @Override
  public String identity(int source) {
    return index.identities().isEmpty() ? "" : index.identities().get(source);
  }

  @Override
  public long tokens(int source, int block) {
    try {
      BlockCache.Id id = new BlockCache.Id(source, block);
      BlockFile file = cache.get(id);
      long tokens = file.training();
      List<Damage> damage = file.notes().damage();
      if (!damage.isEmpty() && damaged.add(id)) {
        count(id, damage);
      }
      Source known = sources().get(source);
      boolean explained = !damage.isEmpty() && block > 0 && tokens < known.tokens()[block];
      if ((known.counted() || block == 0) && tokens != known.tokens()[block] && !explained) {
        throw new UnreadableDataException(
            known.name(),
            Texts.format(
                "a block has %,d tokens (expected %,d, as when the run began); put back the files"
                    + " that have changed",
                tokens, known.tokens()[block]));
      }
      return tokens;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void count(BlockCache.Id id, List<Damage> damage) {
    faults.add(damage.stream().map(one -> new CorpusFaults.Found(id.source(), one)).toList());
    // The coordinator has read the first block itself.
    if (reports != null && id.block() > 0) {
      damage.forEach(one -> reports.damage(id.source(), one));
    }
  }

  @Override
  public void read(int source, int block, long from, int count, int[] into, int at) {
    try {
      BlockCache.Id id = new BlockCache.Id(source, block);
      boolean done = false;
      while (!done) { // Another worker may have finished with the block.
        done = cache.get(id).read(from, count, into, at);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void expect(int source, int block) {
    cache.expect(new BlockCache.Id(source, block));
  }

  @Override
  public void finished(int source, int block) {
    try {
      cache.close(new BlockCache.Id(source, block));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Ends the work on blocks that were expected, if the data is a streamed text. */
  public static void close(Dataset data) {
    if (data instanceof StreamedText text && text.corpus() instanceof StreamedCorpus corpus) {
      if (corpus.reports != null) {
        corpus.reports.close();
      }
      try {
        corpus.cache.close();
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }

  private static RuntimeException failure(IOException cause) {
    return cause instanceof InterruptedIOException
        ? new CancellationException("interrupted while waiting for the corpus")
        : new UncheckedIOException(cause.getMessage(), cause);
  }

  @Override
  public void fellShort(int source, int tokens) {
    faults.repeat(source, tokens);
    if (reports != null) {
      reports.repeat(source, tokens);
    }
  }
}
