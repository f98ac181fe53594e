package org.estafette.format.data.stream;

import static org.estafette.format.data.stream.BlockFile.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.format.model.KnownDigests;
import org.jspecify.annotations.Nullable;

/**
 * All that numbers the samples of a streamed corpus. A node gets it from its coordinator, so that
 * it needs only its own blocks.
 *
 * @param copies by source
 * @param chains by source, see {@link BlockPlan#chains}
 * @param digest stays the same if the files are only moved
 * @param version changes whenever a block may have other tokens
 * @param estimates by source, see {@link CorpusBlocks#estimates}
 * @param identities by source, see {@link CorpusBlocks#identity}; empty if a node may not know
 */
record CorpusIndex(
    List<CorpusBlocks.Source> sources,
    List<Copy> copies,
    List<int[]> chains,
    String digest,
    String version,
    List<long[]> estimates,
    List<String> identities) {
  /** The name under which a coordinator serves it, which is like that of a file. */
  static final String NAME = KnownDigests.ofLines(List.of("the index of a corpus"));

  /** The names of blocks begin like that of the index, and end with their numbers. */
  private static final int PREFIX = 48;

  private static final int MAX_BYTES = 1 << 25;

  /**
   * How a node recognises the files of a source.
   *
   * @param hub their name on the Hub; empty if there is none that the node may know
   * @param listing see {@link CorpusListing#digest}
   */
  record Copy(String hub, String listing) {}

  static String nameOf(BlockCache.Id id) {
    HexFormat hex = HexFormat.of();
    return NAME.substring(0, PREFIX) + hex.toHexDigits(id.source()) + hex.toHexDigits(id.block());
  }

  /** The block with this name; null if the corpus has none. */
  BlockCache.@Nullable Id block(String name) {
    if (!name.startsWith(NAME.substring(0, PREFIX)) || !name.matches("[0-9a-f]{64}")) {
      return null;
    }
    int source = HexFormat.fromHexDigits(name, PREFIX, PREFIX + 8);
    int block = HexFormat.fromHexDigits(name, PREFIX + 8, PREFIX + 16);
    return source >= 0
            && source < sources.size()
            && block >= 0
            && block < sources.get(source).tokens().length
        ? new BlockCache.Id(source, block)
        : null;
  }

  boolean continues(int source, int block) {
    // With the first block on its own, the seed decides which chain a run begins with.
    return block > 1
        && source < chains.size()
        && chains.get(source).length > 0
        && Arrays.binarySearch(chains.get(source), block) < 0;
  }

  /** Without the names of the sources, for a run that keeps its data to itself. */
  CorpusIndex withoutNames() {
    return new CorpusIndex(
        sources.stream()
            .map(s ->
                new CorpusBlocks.Source(
                    "the data", s.tokens(), s.counted(), s.heldOut(), s.heldOutBytes()))
            .toList(),
        copies.stream().map(copy -> new Copy("", copy.listing())).toList(),
        chains,
        "",
        KnownDigests.ofLines(List.of(version)),
        estimates,
        List.of());
  }

  byte[] json() throws IOException {
    return JSON.writeValueAsBytes(this);
  }

  /**
   * @throws IllegalArgumentException if it is none
   */
  static CorpusIndex read(InputStream in) throws IOException {
    byte[] json = in.readNBytes(MAX_BYTES);
    try {
      if (!(JSON.readTree(json) instanceof ObjectNode tree)) {
        throw new IOException("the index of the corpus has not arrived");
      }
      CorpusIndex index = JSON.treeToValue(tree, CorpusIndex.class);
      if (!index.sources.isEmpty()
          && index.sources.size() == index.copies.size()
          && index.sources.stream()
              .allMatch(s ->
                  s.tokens().length > 0
                      && s.heldOut() >= 0
                      && Arrays.stream(s.tokens()).allMatch(n -> n >= 0 && n < 1L << 40))) {
        return index;
      }
    } catch (JsonProcessingException e) {
      throw new IOException("the index of the corpus has arrived incomplete", e);
    }
    throw new IllegalArgumentException("the coordinator has sent a damaged index of its corpus");
  }
}
