package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * Decodes what a {@link PushEncoder} on another node has encoded, pushes and answers alike. The
 * bytes arrive in the vector that they become, so no second vector is needed. Used by one thread.
 */
public final class PushDecoder {
  private final Layout layout;
  private final List<CodecProvider> codecs;

  /** Holds the bytes for codecs that cannot decode in place; grows to the longest so far. */
  private Float32Vector copy = Float32Vector.allocate(0);

  public PushDecoder(Layout layout, List<CodecProvider> codecs) {
    this.layout = layout;
    this.codecs = List.copyOf(codecs);
  }

  /** The encodings that it can decode, for the sender's {@link PushEncoder#agree}. */
  public List<String> readable() {
    return codecs.stream().map(c -> c.encoding().toString()).toList();
  }

  /** The codec that decodes this encoding; null if there is none. */
  public @Nullable CodecProvider codec(Encoding encoding) {
    for (CodecProvider codec : codecs) {
      if (codec.encoding().equals(encoding)) {
        return codec;
      }
    }
    return null;
  }

  /** Whether vectors in that encoding can be used without decoding them. */
  public boolean canView(Encoding encoding) {
    return encoding.equals(Series.ENCODING) || codec(encoding) instanceof PackedProvider;
  }

  /**
   * The packed vectors whose sum the bytes encode, if {@link #canView} holds. Throws what {@link
   * CodecProvider#decode} throws. Any thread may call this.
   */
  public List<PackedVector> view(Encoding encoding, MemorySegment bytes) {
    return encoding.equals(Series.ENCODING)
        ? Series.read(bytes, this::term)
        : List.of(Objects.requireNonNull(term(encoding, bytes)));
  }

  private @Nullable PackedVector term(Encoding encoding, MemorySegment bytes) {
    return codec(encoding) instanceof PackedProvider packed
        ? packed.view(bytes, layout).checked()
        : null;
  }

  /**
   * Replaces the first {@code bytes} bytes of a vector by the values that they encode. Throws what
   * {@link CodecProvider#decode} throws; the vector's contents are undefined then.
   */
  public void decode(CodecProvider codec, Float32Vector vector, long bytes) {
    MemorySegment from = vector.segment().asSlice(0, bytes);
    codec.decode(codec.decodesInPlace() ? from : copy(from), layout, vector);
  }

  private MemorySegment copy(MemorySegment from) {
    if (copy.segment().byteSize() < from.byteSize()) {
      copy = Float32Vector.allocate((from.byteSize() + Float.BYTES - 1) / Float.BYTES);
    }
    return copy.segment().asSlice(0, from.byteSize()).copyFrom(from);
  }
}
