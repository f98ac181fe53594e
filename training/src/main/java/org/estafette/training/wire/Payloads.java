package org.estafette.training.wire;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushDecoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.SizedPools;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tensor of an update as it travels: {@link #packCovered} for the sender, {@link #unpack} for
 * the receiver. Pushes and answers may be encoded with any codec of this node; everything else is
 * float32.
 *
 * <p>The sender's participant has encoded the tensor already, since its codec has state and must
 * learn what became of each push. Decoding needs no state, so the channel's thread does it and the
 * receiver's participant sees plain values. The bytes of the built-in quantizers are only checked,
 * and {@linkplain #view stay as they are}.
 */
public final class Payloads {
  private static final Logger LOG = LoggerFactory.getLogger(Payloads.class);

  private final Layout layout;
  private final PushDecoder decoder;
  private final SizedPools small = new SizedPools();

  /** Buffers for the pushes of this node's workers, by the size of their coverage. */
  private final Map<Long, VectorPool> covered = new ConcurrentHashMap<>();

  /**
   * @param layout the tensors of every update
   * @param codecs that can be decoded
   */
  public Payloads(Layout layout, List<CodecProvider> codecs) {
    this.layout = layout;
    this.decoder = new PushDecoder(layout, codecs);
  }

  public long length() {
    return layout.length();
  }

  /** Size in bytes of a tensor that is not encoded. */
  public long plainBytes() {
    return Float.BYTES * layout.length();
  }

  /** The encodings that this node can decode, as it reports them to senders. */
  public List<String> readable() {
    return decoder.readable();
  }

  /** The number of bytes to send for an update's tensor; ask before {@link #packCovered}. */
  public static long packedBytes(Update update) {
    byte[] instead = InPlaceOfTensor.write(update);
    if (instead != null) {
      return instead.length;
    }
    Lease tensor = UpdateCodec.payload(update);
    EncodedVector.Payload encoded = EncodedVector.payload(tensor);
    if (encoded != null) {
      return encoded.bytes();
    }
    Coverage coverage = coverage(update);
    return coverage.isAll() ? PrefixLease.bytes(tensor) : Float.BYTES * coverage.size();
  }

  /** Whether the bytes to send are the update's vector itself. */
  public static boolean isPlain(Update update) {
    return EncodedVector.payload(UpdateCodec.payload(update)) == null
        && coverage(update).isAll()
        && InPlaceOfTensor.write(update) == null;
  }

  private static Coverage coverage(Update update) {
    return update instanceof PseudoGradient push ? push.report().coverage() : Coverage.ALL;
  }

  /**
   * Takes over the lease of an update's tensor, and returns one that begins with the bytes to send,
   * which the caller owns. These are the encoded ones, or else the tensor itself: of a push only
   * the parameters that it covers, and in a direct exchange only what takes its place.
   */
  public Lease packCovered(Update update) {
    byte[] instead = InPlaceOfTensor.write(update);
    if (instead != null) {
      update.discard();
      Lease bytes = small.leaseBytes(instead.length);
      ((Float32Vector) bytes.vector()).segment().copyFrom(MemorySegment.ofArray(instead));
      return bytes;
    }
    Lease tensor = UpdateCodec.payload(update);
    EncodedVector.Payload encoded = EncodedVector.payload(tensor);
    if (encoded != null) {
      Lease bytes = encoded.memory().retain();
      tensor.close();
      return bytes;
    }
    Coverage coverage = coverage(update);
    if (coverage.isAll()) {
      return tensor;
    }
    // Not in place: the worker may have to send the push again.
    Lease packed =
        covered
            .computeIfAbsent(
                coverage.size(),
                size -> VectorPool.unbounded("covered parameters", Precision.FLOAT32, size))
            .lease();
    coverage.gather(tensor.vector(), packed.vector());
    tensor.close();
    return packed;
  }

  /**
   * A received push or answer whose tensor stays encoded; null if it needs {@link #unpack}.
   *
   * @param bytes received, into a vector of any length
   * @param leases provides a vector if somebody needs it decoded after all
   * @throws UnreadableUpdateException as {@link #unpack} does
   */
  public @Nullable Update view(UpdateCodec.Read read, long bytes, Supplier<Lease> leases)
      throws UnreadableUpdateException {
    byte[] instead = InPlaceOfTensor.write(read.update());
    if (instead != null) {
      if (bytes != instead.length) {
        throw new UnreadableUpdateException(
            "payload=" + bytes + " bytes in place of a tensor (expected " + instead.length + ")");
      }
      read.update().discard();
      return withTensor(read.update(), Update.NO_TENSOR);
    }
    Encoding encoding = read.encoding();
    // Only an answer can be a series of differences. An answer stays encoded only if it is a
    // difference, which the worker adds to its parameters.
    boolean suits =
        read.update() instanceof GlobalModel model
            ? model.base() != 0
            : read.update() instanceof PseudoGradient && !Series.ENCODING.equals(encoding);
    if (encoding == null || !suits || !decoder.canView(encoding)) {
      return null;
    }
    Lease memory = UpdateCodec.payload(read.update());
    Lease packed;
    try {
      MemorySegment from = ((Float32Vector) memory.vector()).segment().asSlice(0, bytes);
      packed = EncodedVector.arrived(memory, encoding, decoder.view(encoding, from), leases);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new UnreadableUpdateException("codec " + encoding + ": " + e.getMessage());
    }
    return withTensor(read.update(), packed);
  }

  private static Update withTensor(Update pushOrAnswer, Lease tensor) {
    return pushOrAnswer instanceof PseudoGradient push
        ? push.with(tensor)
        : ((GlobalModel) pushOrAnswer).with(tensor);
  }

  /**
   * Decodes the tensor of a received update in place, on the channel's thread. A push remembers its
   * encoding, because the server answers in the same one.
   *
   * @param bytes received
   * @throws UnreadableUpdateException if they are not a valid tensor; its contents are undefined
   *     then, and the caller still owns it
   */
  public Update unpack(UpdateCodec.Read read, long bytes) throws UnreadableUpdateException {
    Encoding encoding = read.encoding();
    decode(read.update(), encoding, bytes);
    return encoding != null && read.update() instanceof PseudoGradient push
        ? new PseudoGradient(
            push.header(), EncodedVector.arrived(push.delta(), encoding), push.report())
        : read.update();
  }

  private void decode(Update update, @Nullable Encoding encoding, long bytes)
      throws UnreadableUpdateException {
    Coverage coverage = coverage(update);
    if (encoding == null && !coverage.isAll()) {
      spread(coverage, UpdateCodec.payload(update).vector(), bytes);
      return;
    }
    if (encoding == null && bytes == plainBytes()) {
      return;
    }
    if (encoding == null && update instanceof NeighbourShare share && bytes < plainBytes()) {
      // Only a prefix was sent.
      ((Float32Vector) share.values().vector()).segment().asSlice(bytes).fill((byte) 0);
      return;
    }
    if (encoding == null) {
      throw new UnreadableUpdateException(
          Texts.format(
              "payload=%d bytes in a %s (expected %d)",
              bytes, update.getClass().getSimpleName(), plainBytes()));
    }
    CodecProvider codec = decoder.codec(encoding);
    if (codec == null) {
      throw new UnreadableUpdateException(
          Texts.format(
              "payload encoded with codec %s (expected one of %s)",
              encoding, String.join(", ", readable())));
    }
    Float32Vector into = (Float32Vector) UpdateCodec.payload(update).vector();
    try {
      decoder.decode(codec, into, bytes);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new UnreadableUpdateException("codec " + codec.encoding() + ": " + e.getMessage());
    } catch (RuntimeException e) {
      // This is a bug in the codec, not bad input, but the channel's thread must survive it.
      LOG.error("codec {} failed on {}", codec.getClass().getName(), update.header(), e);
      throw new UnreadableUpdateException("codec " + codec.encoding() + " threw " + e);
    }
  }

  /** Moves the covered parameters to their places, and sets the others to 0. */
  private void spread(Coverage coverage, FlatVector push, long bytes)
      throws UnreadableUpdateException {
    if (coverage.end() > length() || bytes != Float.BYTES * coverage.size()) {
      throw new UnreadableUpdateException(
          Texts.format(
              "payload=%d bytes for a coverage of %s up to element %d (expected %d bytes for each,"
                  + " and at most element %d)",
              bytes, coverage, coverage.end(), Float.BYTES, length()));
    }
    coverage.scatter(push, push);
    coverage.rest(length()).clear(push);
  }
}
