package org.estafette.actor.wire;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the received tensor of an update. Pushes and answers may be encoded with any codec of
 * this node; everything else is float32. Used by the channel's thread.
 */
public final class PayloadReader {
  private static final Logger LOG = LoggerFactory.getLogger(PayloadReader.class);

  /**
   * The encodings that a node of an older release can decode. Those releases send no codec names
   * and tell the two apart by their length.
   */
  public static final List<String> UNNAMED = List.of("8-bit/1", "4-bit/1");

  private final Layout layout;
  private final List<CodecProvider> codecs;
  private Float32Vector copy = Float32Vector.allocate(0);

  /**
   * @param layout the tensors of every update
   * @param codecs that can be decoded
   */
  public PayloadReader(Layout layout, List<CodecProvider> codecs) {
    this.layout = layout;
    this.codecs = List.copyOf(codecs);
  }

  /** Number of elements of each tensor. */
  public long length() {
    return layout.length();
  }

  /** Size in bytes of a tensor that is not encoded. */
  public long plainBytes() {
    return Float.BYTES * layout.length();
  }

  /** The encodings that this node can decode, as it reports them to senders. */
  public List<String> readable() {
    return codecs.stream().map(c -> c.encoding().toString()).toList();
  }

  /**
   * Decodes the tensor of a received update in place.
   *
   * @param encoding named in the update's head; null if there is none
   * @param bytes received
   * @throws UnreadableUpdateException if they are not a valid tensor; its contents are undefined
   *     then
   */
  public void decode(Update update, @Nullable Encoding encoding, long bytes)
      throws UnreadableUpdateException {
    if (encoding == null && bytes == plainBytes()) {
      return;
    }
    if (encoding == null && update instanceof NeighbourShare share && bytes < plainBytes()) {
      // Only a prefix was sent.
      ((Float32Vector) share.values().vector()).segment().asSlice(bytes).fill((byte) 0);
      return;
    }
    CodecProvider codec = encoding == null ? unnamed(bytes) : named(encoding);
    if (encoding == null && !(update instanceof PseudoGradient)) {
      throw new UnreadableUpdateException(
          String.format(
              Locale.ROOT,
              "payload=%d bytes in a %s (expected %d)",
              bytes,
              update.getClass().getSimpleName(),
              plainBytes()));
    }
    Float32Vector into = (Float32Vector) UpdateCodec.payload(update).vector();
    MemorySegment from = into.segment().asSlice(0, bytes);
    try {
      codec.decode(codec.decodesInPlace() ? from : copy(from), layout, into);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new UnreadableUpdateException("codec " + codec.encoding() + ": " + e.getMessage());
    } catch (RuntimeException e) {
      // Not the sender's fault, and the channel's thread must survive it.
      LOG.error("codec {} failed on {}", codec.getClass().getName(), update.header(), e);
      throw new UnreadableUpdateException("codec " + codec.encoding() + " threw " + e);
    }
  }

  private MemorySegment copy(MemorySegment from) {
    if (copy.segment().byteSize() < from.byteSize()) {
      copy = Float32Vector.allocate((from.byteSize() + Float.BYTES - 1) / Float.BYTES);
    }
    return copy.segment().asSlice(0, from.byteSize()).copyFrom(from);
  }

  private CodecProvider named(Encoding encoding) throws UnreadableUpdateException {
    for (CodecProvider codec : codecs) {
      if (codec.encoding().equals(encoding)) {
        return codec;
      }
    }
    throw new UnreadableUpdateException(
        "payload encoded with codec "
            + encoding
            + " (expected one of "
            + String.join(", ", readable())
            + ")");
  }

  /** The codec of a push from a release that does not name it. */
  private CodecProvider unnamed(long bytes) throws UnreadableUpdateException {
    List<Long> expected = new ArrayList<>();
    for (int bits : new int[] {8, 4}) {
      long packed = BlockQuantizer.of(bits).packedBytes(layout.length());
      if (packed == bytes) {
        return named(new Encoding(bits + "-bit", 1));
      }
      expected.add(packed);
    }
    throw new UnreadableUpdateException(
        String.format(
            Locale.ROOT,
            "payload=%d bytes (expected %d, or packed %s)",
            bytes,
            plainBytes(),
            expected));
  }
}
