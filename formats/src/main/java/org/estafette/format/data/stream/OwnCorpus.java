package org.estafette.format.data.stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenType;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.token.TokenCache;
import org.estafette.format.data.token.TokenSelection;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.Hub;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a corpus whose files this machine can read, and the index that follows from them.
 */
final class OwnCorpus implements BlockCache.Origin {
  /** Begins the key of every block. Change it when the same files give other blocks. */
  private static final String FORM = "blocks 2";

  /** Ends the key of a block. Change it when the file of a block has other notes. */
  private static final String NOTED = "with notes";

  /** Counting remembers so much damage. The rest is found when its blocks are read. */
  private static final int MOST_REMEMBERED = 100_000;

  /** So many empty blocks of a source are looked into before the first step. */
  private static final int MOST_EXPLAINED = 64;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final DatasetRequest request;
  private final Tokenizer tokenizer;
  private final List<CorpusListing> listings = new ArrayList<>();
  private final List<SourceBlocks> sources = new ArrayList<>();
  private final List<String> keys = new ArrayList<>();
  private final List<CorpusFaults.Found> damage = new ArrayList<>();

  /** Empty until the first blocks have been read. */
  private volatile List<CorpusBlocks.Source> described = List.of();

  /**
   * Shows the progress of the first blocks only, since the others are made while the run trains.
   */
  private volatile ReadProgress progress = ReadProgress.NONE;

  /** Lists the files, and reads none whole. */
  OwnCorpus(DatasetRequest request, Tokenizer tokenizer) throws IOException {
    this.request = request;
    this.tokenizer = tokenizer;
    Hub hub = Hub.ofEnvironment();
    CorpusListing heldOut =
        TextRequest.validationLocation(request) == null
            ? null
            : CorpusListing.of(
                request, tokenizer, request.get(TextRequest.VALIDATION), SplitUse.MEASURING, hub);
    String settings = settings(request, tokenizer) + (heldOut == null ? "" : heldOut.version());
    String form = FORM + request.get(Reading.KEY);
    for (String given : TextRequest.paths(request.text("path", ""))) {
      CorpusListing listing = CorpusListing.of(request, tokenizer, given, use(request), hub);
      // Validation data that the user has named goes with the first source.
      Pieces validation =
          heldOut == null ? listing.validation() : listings.isEmpty() ? heldOut.training() : null;
      sources.add(blocks(request, tokenizer, listing, validation));
      keys.add(
          KnownDigests.ofLines(
              List.of(form, settings, listing.version(), String.valueOf(validation == null))));
      listings.add(listing);
    }
  }

  static SplitUse use(DatasetRequest request) {
    return TextRequest.validationLocation(request) == null
        ? SplitUse.TRAINING_AND_VALIDATION
        : SplitUse.TRAINING;
  }

  static SourceBlocks blocks(
      DatasetRequest request,
      Tokenizer tokenizer,
      CorpusListing listing,
      @Nullable Pieces validation) {
    double share = TextRequest.validationLocation(request) == null ? TextRequest.share(request) : 0;
    return new SourceBlocks(
        listing.training(),
        validation,
        share,
        tokenizer.vocabulary(),
        !Reading.PLAIN_PIECES.isIn(request));
  }

  private static String settings(DatasetRequest request, Tokenizer tokenizer) {
    List<byte[]> all = new ArrayList<>();
    Stream.of(
            request.get(TextRequest.FIELD),
            request.get(TextRequest.ENCODING),
            request.get(TextRequest.VALIDATION))
        .forEach(text -> all.add(text.getBytes(StandardCharsets.UTF_8)));
    Map<String, byte[]> files = new TreeMap<>(tokenizer.files());
    files.keySet().removeIf(ChatTemplates::isNamedFile);
    all.addAll(files.values());
    return TokenCache.key(all);
  }

  List<CorpusListing> listings() {
    return listings;
  }

  BlockPlan plan(int source) {
    return sources.get(source).plan();
  }

  List<CorpusFaults.Found> damage() {
    return damage;
  }

  /** Whether each source has so many blocks that a machine needs only a small part at once. */
  boolean hasManyBlocks() {
    return sources.stream().mapToInt(source -> source.plan().blocks()).sum() >= 8;
  }

  @Override
  public String key(BlockCache.Id id) {
    return keys.get(id.source()) + " " + id.block() + " " + NOTED;
  }

  @Override
  public long bytes(BlockCache.Id id) {
    // The size of its pieces would not do, since records may have far more than their text.
    List<CorpusBlocks.Source> known = described;
    return known.isEmpty()
        ? 0
        : TokenArray.width(tokenizer.vocabulary()) * known.get(id.source()).tokens()[id.block()];
  }

  @Override
  public void write(BlockCache.Id id, Path file, BooleanSupplier urgent) throws IOException {
    write(sources.get(id.source()), id.block(), file, progress);
  }

  static void write(SourceBlocks source, int block, Path file, ReadProgress progress)
      throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      source.write(block, out, progress);
    }
  }

  /**
   * Reads the first block of each source, and estimates the others by it.
   *
   * @param toCount the sources whose other blocks are read too, without being kept
   */
  CorpusIndex index(BlockCache cache, IntPredicate toCount) throws IOException {
    List<CorpusBlocks.Source> all = new ArrayList<>();
    List<long[]> estimates = new ArrayList<>();
    List<String> identities = new ArrayList<>();
    List<String> content = new ArrayList<>();
    for (int i = 0; i < sources.size(); i++) {
      BlockFile first = first(cache, i);
      int[] heldOut = new int[(int) first.heldOut()];
      int[] some = new int[(int) Math.min(first.training(), 1 << 16)];
      first.read(first.training(), heldOut.length, heldOut, 0);
      first.read(0, some.length, some, 0);
      String beginning = first.training() + " " + Arrays.hashCode(some);
      content.add(listings.get(i).digest() + " " + beginning + " " + Arrays.hashCode(heldOut));
      BlockPlan plan = sources.get(i).plan();
      identities.add(
          brief(listings.get(i).digest() + " " + plan.blocks()) + "." + brief(beginning));
      boolean known = plan.blocks() == 1 || plan.tokens(0).isPresent();
      boolean counts = toCount.test(i);
      long[] estimated = estimated(i, first);
      long[] tokens = counts && !known ? counted(i) : estimated;
      for (long[] sizes : List.of(tokens, estimated)) {
        sizes[0] = first.training();
        Arrays.fill(sizes, 1, 1 + first.notes().absorbed(), 0);
      }
      estimates.add(estimated);
      explainEmpty(cache, i, tokens, 1 + first.notes().absorbed());
      TokenArray held =
          TokenArray.of(MemorySegment.ofArray(heldOut), TokenType.unsigned(Integer.BYTES));
      long heldBytes = TokenSelection.textBytes(held, tokenizer);
      all.add(new CorpusBlocks.Source(name(i), tokens, counts || known, heldOut.length, heldBytes));
    }
    described = all;
    String digest = KnownDigests.ofLines(content);
    List<CorpusIndex.Copy> copies =
        listings.stream()
            .map(listing ->
                new CorpusIndex.Copy(
                    DataSetName.of(listing.location()) == null ? "" : listing.location(),
                    listing.digest()))
            .toList();
    List<int[]> chains = sources.stream().map(source -> source.plan().chains()).toList();
    String version = KnownDigests.ofLines(List.of(KnownDigests.ofLines(keys), NOTED));
    return new CorpusIndex(described, copies, chains, digest, version, estimates, identities);
  }

  private static String brief(String text) {
    return KnownDigests.ofLines(List.of(text)).substring(0, 8);
  }

  private BlockFile first(BlockCache cache, int source) throws IOException {
    progress = request.progress();
    try {
      BlockFile first = cache.get(new BlockCache.Id(source, 0));
      found(source, first.notes().damage());
      return first;
    } finally {
      progress = ReadProgress.NONE;
      request.progress().on(1, 1, 0);
    }
  }

  /** No worker reads a block without tokens, and would learn what it has lost. */
  private void explainEmpty(BlockCache cache, int source, long[] tokens, int from)
      throws IOException {
    IntStream empty = IntStream.range(from, tokens.length).filter(block -> tokens[block] < 2);
    for (int block : empty.limit(MOST_EXPLAINED).toArray()) {
      BlockCache.Id id = new BlockCache.Id(source, block);
      found(source, cache.get(id).notes().damage());
      cache.close(id);
    }
  }

  private void found(int source, List<Damage> all) {
    all.forEach(one -> damage.add(new CorpusFaults.Found(source, one)));
  }

  private long[] estimated(int source, BlockFile first) {
    BlockPlan plan = plan(source);
    Map<String, Double> byKind = first.notes().tokensPerByte();
    // Without a note on each kind, the first block's mean stands for all kinds of files.
    double perByte =
        (double) (first.training() + (sources.get(source).holdsOut() ? first.heldOut() : 0))
            / plan.bytes(0);
    return IntStream.range(0, plan.blocks())
        .mapToLong(block ->
            plan.tokens(block)
                .orElseGet(() ->
                    byKind.isEmpty()
                        ? Math.round(perByte * plan.bytes(block))
                        : plan.estimate(block, byKind)))
        .toArray();
  }

  /** A name on the Hub without its commit, or the last part of a path. It is unique. */
  private String name(int source) {
    List<String> all =
        listings.stream()
            .map(CorpusListing::location)
            .map(place ->
                DataSetName.of(place) == null
                    ? DataPaths.fileName(Path.of(place))
                    : place.replaceFirst("@[0-9a-f]{40}", ""))
            .toList();
    return all.get(source)
        + (Collections.frequency(all, all.get(source)) > 1 ? " (" + (source + 1) + ")" : "");
  }

  /** The tokens of each block. The cache remembers them, and the damage that counting has met. */
  private long[] counted(int source) throws IOException {
    SourceBlocks blocks = sources.get(source);
    int count = blocks.plan().blocks();
    String file = "blocks.bin";
    String notes = "damage.json";
    return TokenCache.of(request)
        .get(
            TokenCache.key(List.of(keys.get(source).getBytes(StandardCharsets.UTF_8))),
            "the sizes of the blocks of " + name(source),
            into -> {
              ByteBuffer counts = ByteBuffer.allocate(count * Long.BYTES).putLong(0);
              List<Damage> met = new ArrayList<>();
              long read = blocks.plan().bytes(0);
              for (int block = 1; block < count; block++) {
                request.progress().on(read, listings.get(source).bytes() + 1, 0);
                SourceBlocks.Written written = count(blocks, block);
                counts.putLong(written.tokens());
                met.addAll(met.size() < MOST_REMEMBERED ? written.damage() : List.of());
                read += blocks.plan().bytes(block);
              }
              request.progress().on(read, read, 0);
              Files.write(into.resolve(file), counts.array());
              JSON.writeValue(into.resolve(notes).toFile(), met);
            },
            entry ->
                Files.exists(entry.resolve(notes))
                    && entry.resolve(file).toFile().length() == (long) count * Long.BYTES,
            (entry, _) -> {
              long[] tokens = new long[count];
              ByteBuffer.wrap(Files.readAllBytes(entry.resolve(file))).asLongBuffer().get(tokens);

              found(source, List.of(JSON.readValue(entry.resolve(notes).toFile(), Damage[].class)));
              return tokens;
            });
  }

  /** Waits through an outage, since hours of counting may lie behind. */
  private SourceBlocks.Written count(SourceBlocks blocks, int block) throws IOException {
    Retries retries =
        new Retries((failure, failures, _) -> {
          RangeFile.Outage outage = RangeFile.Outage.behind(failure);
          if (outage == null) {
            throw failure;
          }
          outage.checkPassing();
          if (Integer.bitCount(failures) == 1) {
            Notice waiting =
                Notice.of(
                    Label.WAITING, "for the corpus, because " + VisibleText.messageOf(outage));
            TextRequest.notices(request).accept(waiting);
          }
          return Duration.ofSeconds(Math.min(failures, 15));
        });
    return retries.get(
        () -> blocks.write(block, OutputStream.nullOutputStream(), ReadProgress.NONE));
  }
}
