package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Blocks;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/** The packed formats that {@link AutoProvider} writes, numbered alike on all machines. */
public final class AutoFormats {

  private final List<Format> all = new ArrayList<>();

  /**
   * A compression level, and one of its fragments.
   *
   * @param turn the number of the fragment; 0 if the format carries the whole model
   */
  public record Format(int number, Level level, int turn, Encoding encoding, Packing packing) {
    /** Its bits for each parameter of the model. */
    public double bits() {
      return level.perParameter();
    }

    /** The share of the parameters that it carries. */
    public double share() {
      return 1.0 / level.fragments();
    }

    public Blocks blocks() {
      return packing.blocks();
    }

    /** The length of a whole message. */
    public long bytes() {
      return packing.bytes();
    }

    /** The mean length of the messages of its level. */
    public long meanBytes() {
      return level.fragments() == 1
          ? bytes()
          : PackedVector.bytes(blocks().fragment(0, 1), level.bits()) / level.fragments();
    }

    /** Writes the header of a message, and returns its values for the caller to write. */
    public PackedVector begin(MemorySegment message) {
      return packing.begin(message);
    }

    /** The length of a {@linkplain Blocks#slice slice}. */
    public long bytes(int slice, int slices) {
      return PackedVector.bytes(blocks().slice(slice, slices), packing.bits());
    }

    /** A view of the bytes of a slice; null if they are too many or too few. */
    public @Nullable PackedVector view(int slice, int slices, MemorySegment bytes) {
      return bytes.byteSize() == bytes(slice, slices)
          ? new PackedVector(blocks().slice(slice, slices), packing.bits(), bytes)
          : null;
    }
  }

  public AutoFormats(Layout layout) {
    CodecProvider.Request request =
        new CodecProvider.Request(layout, 0, OptionValues.of(List.of(), Map.of()));
    for (Level level : AutoProvider.LEVELS) {
      PushCodec codec = AutoProvider.codec(level, request);
      Encoding encoding = AutoProvider.provider(level).encoding();
      for (int turn = 0; turn < level.fragments(); turn++) {
        codec.round(turn, Double.NaN);
        Packing packing = Objects.requireNonNull(Packing.of(codec));
        all.add(new Format(all.size(), level, turn, encoding, packing));
      }
    }
  }

  /**
   * @throws IndexOutOfBoundsException if there is none with that number
   */
  public Format numbered(int number) {
    return all.get(number);
  }

  public boolean has(int number) {
    return number >= 0 && number < all.size();
  }

  /** The format with the fewest bytes. */
  public Format smallest() {
    return all.getLast();
  }

  /** The format of a tensor; null if it is packed in none of these. */
  public @Nullable Format of(Lease tensor) {
    List<PackedVector> terms = EncodedVector.packed(tensor);
    return all.stream()
        .filter(format ->
            terms.size() == 1
                && format.packing.bits() == terms.getFirst().bits()
                && format.blocks().equals(terms.getFirst().blocks()))
        .findFirst()
        .orElse(null);
  }
}
